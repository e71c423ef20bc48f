package stack

import (
	"context"
	"errors"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// Symptoms returns, for each volume that has a record, a text that is empty while its link looks well and
// changes when the link does. It reads each kind of thing once, however many volumes there are.
// The error is about records that cannot be read; the others are returned all the same.
func (h *Host) Symptoms() (map[layer.Volume]string, error) {
	records, unread := h.Records.List()
	if len(records) == 0 && h.mirrors.Idle() {
		return nil, unread
	}
	survey, unseen := h.links.Survey()
	all := map[layer.Volume]string{}
	for _, r := range records {
		parsed, err := handle.Parse(r.VolumeHandle)
		if unread = errors.Join(unread, err); err == nil {
			v := layer.Volume{ID: r.VolumeHandle, UID: parsed.UID}
			if all[v] = ""; r.Identity.NQN != "" { // a dataset has no link, and a mirror has several
				all[v] = survey.Direct(v.UID, r.HostNQN)
			}
		}
	}
	for m, symptoms := range h.mirrors.Symptoms(survey.Devices, survey.Leg) {
		all[layer.Volume{ID: m.String(), UID: m.UID}] += symptoms
	}
	return all, errors.Join(unread, unseen)
}

// Changes returns a channel that gets a value when Symptoms should be read at once.
func (h *Host) Changes(ctx context.Context) <-chan struct{} { return h.mirrors.Changes(ctx) }
