package mirror

import (
	"context"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// View is what the layers above see of a mirror.
type View struct {
	// Top is the device that pods use; zero if there is none that works.
	Top devmapper.Device
	// Ended: there is no such device, but one that was taken down.
	Ended bool
	// Away is why I/O waits now.
	Away error
	// Degraded: a replica is missing.
	Degraded bool
}

// stateOf is nil for a volume of which nothing is set up.
func (m *Mirrors) stateOf(h handle.Handle) *state {
	m.mu.Lock()
	defer m.mu.Unlock()
	if v := m.volumes[h]; v != nil {
		return v.state.Load()
	}
	return nil
}

// Observe sends no I/O, and cannot hang.
func (m *Mirrors) Observe(h handle.Handle) (view View, err error) {
	s := m.stateOf(h)
	all, err := m.list(prefixOf(h.UID), s)
	for _, d := range all {
		if s.open() && d.Name == s.top() && d.Works() {
			view.Top = d
		}
	}
	if err != nil || view.Top.Name == "" {
		view.Away = fmt.Errorf("%w: the volume has no mirror on this node", ErrAway)
		view.Ended = slices.ContainsFunc(all, func(d devmapper.Device) bool { return isTop(d) && d.Target == devmapper.Dead })
		return view, err
	}
	view.Degraded, view.Away = !s.Complete, s.tooFew()
	for _, leg := range s.Dropped {
		if view.Away == nil && !leg.Disconnected {
			view.Away = fmt.Errorf("%w: replica %s is being given up", ErrAway, leg.Name)
		}
	}
	for _, leg := range s.Members {
		link, err := m.Links.Observe(leg)
		if err != nil {
			return view, err
		}
		if view.Away == nil && link.Away != nil {
			view.Away = fmt.Errorf("%w: replica %s: %s", ErrAway, leg.Name, link.Away.Error())
		}
	}
	return view, nil
}

// Idle reports whether this node has and holds no mirror.
func (m *Mirrors) Idle() bool {
	held := m.Objects.Held()
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.volumes)+len(held) == 0
}

// ReportFailure has an event on the claim say why a stack has failed. A former holder reports nothing,
// nor does one that has closed the volume in order.
func (m *Mirrors) ReportFailure(ctx context.Context, h handle.Handle, holder string, failure v1alpha1.StageFailure) error {
	return m.report(ctx, h, holder, func(status *v1alpha1.VolumeMirrorStatus) { status.LastStageFailure = &failure })
}

// ReportWarning is ReportFailure for a stack that still works.
func (m *Mirrors) ReportWarning(ctx context.Context, h handle.Handle, holder string, warning v1alpha1.StageWarning) error {
	return m.report(ctx, h, holder, func(status *v1alpha1.VolumeMirrorStatus) { status.LastStageWarning = &warning })
}

func (m *Mirrors) report(ctx context.Context, h handle.Handle, holder string, change func(*v1alpha1.VolumeMirrorStatus)) error {
	return retryConflicts(func() error {
		o, err := m.Objects.Get(ctx, h)
		if err != nil || !m.heldBy(o, holder) || !o.Status.Open {
			return err
		}
		change(&o.Status)
		return m.Objects.Update(ctx, o)
	})
}

// Devices returns the device that pods use, and the queues below it by the names of their replicas. The device is zero if the
// volume has none.
func (m *Mirrors) Devices(h handle.Handle) (top devmapper.Device, queues map[string]devmapper.Device, err error) {
	s := m.stateOf(h)
	if !s.open() {
		return top, nil, nil
	}
	queues = map[string]devmapper.Device{}
	for _, leg := range s.active() {
		if queues[leg.Name], err = m.Links.Queue(leg); err != nil {
			return top, nil, err
		}
	}
	top, err = m.device(s.top())
	return top, queues, err
}
