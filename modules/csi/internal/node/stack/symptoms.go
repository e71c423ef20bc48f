package stack

import (
	"errors"
	"fmt"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// Urgency says how soon a volume needs its repair.
type Urgency int

// The urgencies, of which the last is the highest.
const (
	// Routine: no I/O is known to wait.
	Routine Urgency = iota
	// Outage: I/O may wait for storage that is away.
	Outage
	// Failover: I/O waits for a replica that another one may stand in for.
	Failover
)

// Symptoms are what a round has seen of one volume.
type Symptoms struct {
	// Text changes when a repair may have work. It is empty for a plain volume whose link looks well.
	Text string
	Urgency
	// Immediate: data is at risk until the repair begins, so it waits for no other.
	Immediate bool
	// Use only says when the next routine repair is due.
	Use
}

// Use is what a replicated volume does while its text stays the same.
type Use struct {
	// Settled: its last repair has left nothing to do.
	Settled bool
	// Requests changes when it has had I/O. It is zero if that is not known.
	Requests int64
}

// Differ reports whether a repair may have work that one with the other symptoms had not.
func (s Symptoms) Differ(other Symptoms) bool {
	s.Use = other.Use
	return s != other
}

// Survey returns the symptoms of each volume that has a record or a mirror. It reads each kind of thing once, however
// many volumes there are. Beside an error it returns what it could read. Calls must not overlap.
func (h *Host) Survey() (map[layer.Volume]Symptoms, error) {
	h.recent.Invalidate()
	records, unread := h.Records.List()
	if len(records) == 0 && h.mirrors.Idle() {
		return nil, unread
	}
	links, unseen := h.links.Survey()
	all := make(map[layer.Volume]Symptoms, len(records))
	var seconded map[handle.Handle]*v1alpha1.VolumeMirror
	if h.Relays != nil {
		seconded = h.Relays.Objects.Seconded()
	}
	earlier := h.handles
	h.handles = make(map[string]handle.Handle, len(records))
	for _, r := range records {
		parsed, known := earlier[r.VolumeHandle]
		if !known {
			var err error
			if parsed, err = handle.Parse(r.VolumeHandle); err != nil {
				unread = errors.Join(unread, err)
				continue
			}
		}
		h.handles[r.VolumeHandle] = parsed
		var s Symptoms
		switch { // a dataset has no link, and a mirror has several
		case r.Identity.NQN != "":
			s.Text = links.Direct(parsed.UID, r.HostNQN)
		case r.Relay.ID != "":
			s.Text = links.Direct(parsed.UID, identity.AttachmentHostNQN(h.NodeID, r.Relay.ID))
		}
		if s.Text != "" {
			s.Urgency = Outage
		}
		if o := seconded[parsed]; o != nil {
			s.Text += fmt.Sprintf("second node, %s, version %s", r.State, o.ResourceVersion)
		}
		all[layer.VolumeOf(parsed)] = s
	}
	for m, found := range h.mirrors.Symptoms(links.Devices, links.Leg) {
		v := layer.VolumeOf(m)
		s := all[v]
		s.Use = Use{Settled: found.Settled, Requests: found.Requests}
		s.Text += found.Text
		s.Immediate = found.Diverged
		if found.CanFailOver {
			s.Urgency = Failover
		} else if found.Stalled {
			s.Urgency = Outage
		}
		all[v] = s
	}
	return all, errors.Join(unread, unseen)
}
