package stack

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// Symptoms returns, for each volume that has a record, a text that is empty while its link looks well and
// changes when the link does. It reads each kind of thing once, however many volumes there are.
// The error is about records that cannot be read; the others are returned all the same.
func (h *Host) Symptoms() (map[Volume]string, error) {
	records, unread := h.Records.List()
	if len(records) == 0 && h.mirrors.Idle() {
		return nil, unread
	}
	paths, noPaths := h.Paths()
	queues, noQueues := h.Mapper.List(queuePrefix)
	all := map[Volume]string{}
	for _, r := range records {
		parsed, err := handle.Parse(r.VolumeHandle)
		if unread = errors.Join(unread, err); err == nil {
			v := Volume{ID: r.VolumeHandle, UID: parsed.UID}
			all[v] = h.symptoms(v, r, paths, queues)
		}
	}
	mirrors, noMirrors := h.mirrors.Symptoms(queues, func(leg mirror.Leg) (string, devmapper.Device) {
		s := legs{h}.stack(leg)
		standby := slices.ContainsFunc(paths, func(p initiator.Path) bool { return p.HostNQN == leg.HostNQN && !h.Initiator.Serves(p) })
		serves := slices.ContainsFunc(paths, func(p initiator.Path) bool {
			return p.HostNQN == leg.HostNQN && (!standby || h.Initiator.Serves(p))
		})
		text, prefix := fmt.Sprint(h.symptoms(s.Volume, s.record, paths, queues), standby), s.queuePrefixOf(leg.AttachmentID)
		if i := slices.IndexFunc(queues, func(d devmapper.Device) bool { return d.Works() && strings.HasPrefix(d.Name, prefix) }); i >= 0 && serves {
			return text, queues[i]
		}
		return text, devmapper.Device{}
	})
	for m, symptoms := range mirrors {
		all[Volume{ID: m.String(), UID: m.UID}] += symptoms
	}
	return all, errors.Join(unread, noPaths, noQueues, noMirrors)
}

// Changes returns a channel that gets a value when Symptoms should be read at once.
func (h *Host) Changes(ctx context.Context) <-chan struct{} { return h.mirrors.Changes(ctx) }

func (h *Host) symptoms(v Volume, r staging.Record, paths []initiator.Path, queues []devmapper.Device) string {
	var found []string
	live := r.Identity == initiator.Identity{} // a dataset has no link, and a mirror has several
	host, prefix := h.hostNQN(r), v.queuePrefix()
	for _, p := range paths {
		if r.Identity.NQN == "" || p.HostNQN != host {
			continue
		}
		if live = live || p.Live(); !p.Live() {
			found = append(found, p.Controller)
		}
	}
	if !live {
		found = append(found, "no live path")
	}
	for _, d := range queues {
		if strings.HasPrefix(d.Name, prefix) && d.Target == devmapper.Multipath && (d.FailedPaths > 0 || !d.Queueing) {
			found = append(found, fmt.Sprintf("%s has %d failed paths", d.Node(), d.FailedPaths))
		}
	}
	return strings.Join(found, ", ")
}
