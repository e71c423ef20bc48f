package stack

import (
	"errors"
	"fmt"
	"strings"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/node/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// Symptoms returns, for each volume that has a record, a text that is empty while its link looks well and
// changes when the link does. It reads each kind of thing once, however many volumes there are.
// The error is about records that cannot be read; the others are returned all the same.
func (h *Host) Symptoms() (map[Volume]string, error) {
	records, unread := h.Records.List()
	if len(records) == 0 {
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
	return all, errors.Join(unread, noPaths, noQueues)
}

func (h *Host) symptoms(v Volume, r staging.Record, paths []initiator.Path, queues []devmapper.Device) string {
	if r.Identity == (initiator.Identity{}) {
		return "" // a dataset has no link
	}
	var found []string
	live := false
	for _, p := range paths {
		if p.HostNQN != h.hostNQN(r) {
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
		if strings.HasPrefix(d.Name, v.queuePrefix()) && d.Target == devmapper.Multipath && (d.FailedPaths > 0 || !d.Queueing) {
			found = append(found, fmt.Sprintf("%s has %d failed paths", d.Node(), d.FailedPaths))
		}
	}
	return strings.Join(found, ", ")
}
