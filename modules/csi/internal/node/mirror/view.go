package mirror

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
)

// View is what the layers above see of a mirror.
type View struct {
	// Gate is the device that pods use. It is zero if there is none that works.
	Gate devmapper.Device
	// Ended is true if there is no such gate, but one that was taken down.
	Ended bool
	// Away is why I/O waits now, or nil.
	Away error
	// FailsFast is true if I/O fails instead of waiting, because the class's fast-io-fail-tmo has expired.
	FailsFast bool
	// Degraded is true if a replica is missing.
	Degraded bool
	// Storage is the address of a member. It is zero if there is no gate.
	Storage netip.Addr
}

// Observe sends no I/O, and cannot hang.
func (m *Mirrors) Observe(h handle.Handle) (View, error) { return m.node.view(h) }

func (n *node) view(h handle.Handle) (view View, err error) {
	s := n.volumes.stateOf(h)
	all, err := n.devices.AllOf(h.UID, s)
	for _, d := range all {
		if s.Open() && d.Name == s.GateName() && d.Works() {
			view.Gate = d
		}
	}
	if err != nil || view.Gate.Name == "" {
		view.Away = fmt.Errorf("%w: the volume has no mirror on this node", ErrAway)
		view.Ended = slices.ContainsFunc(all, gate.IsEnded)
		return view, err
	}
	view.Degraded = !s.Complete
	if portals, _ := initiator.ParsePortals(s.Members[0].Portals); len(portals) > 0 {
		view.Storage = portals[0].Address
	}
	view.Away = checkServes(s)
	for _, leg := range s.Dropped {
		if view.Away == nil && !leg.Disconnected {
			view.Away = fmt.Errorf("%w: replica %s is being given up", ErrAway, leg.Name)
		}
	}
	for _, leg := range s.Members {
		link, err := n.Links.Observe(leg)
		if err != nil {
			return view, err
		}
		if view.Away == nil && link.Away != nil {
			view.Away = fmt.Errorf("%w: replica %s: %s", ErrAway, leg.Name, link.Away.Error())
			passesErrors := !view.Gate.Queueing && !link.Queue.Queueing
			view.FailsFast = passesErrors && policy.Timeouts(s, n.Objects.Watched(h)) != nil
		}
	}
	return view, nil
}

// Idle reports whether this node has and holds no mirror.
func (m *Mirrors) Idle() bool {
	return len(m.node.Objects.Held()) == 0 && len(m.node.volumes.list()) == 0
}

// Devices returns the gate of a volume, and the queues below it by the names of their replicas. The gate is zero if the
// volume has none.
func (m *Mirrors) Devices(h handle.Handle) (top devmapper.Device, queues map[string]devmapper.Device, err error) {
	s := m.node.volumes.stateOf(h)
	if !s.Open() {
		return top, nil, nil
	}
	queues = map[string]devmapper.Device{}
	for _, leg := range s.Active() {
		queues[leg.Name], err = m.node.Links.Queue(leg)
		if err != nil {
			return top, nil, err
		}
	}
	top, err = m.node.devices.Device(s.GateName())
	return top, queues, err
}
