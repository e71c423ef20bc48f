package gate

import (
	"cmp"
	"context"
	"errors"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// TearDown is for a volume whose legs are disconnected. It fails the I/O that waits in the volume's devices, from the
// bottom up, and removes all devices but the gates, which pods may still have.
func (l *Layout) TearDown(ctx context.Context, uid string) error {
	l.converged = ""
	l.gate.failing.Store(false)
	s := cmp.Or(l.file.Load(), &record.State{})
	all, err := l.node.AllOf(uid, s)
	if err != nil {
		return err
	}
	var gates, below []devmapper.Device
	for _, d := range all {
		switch {
		case stuck(d), IsEnded(d):
		case isTop(d):
			gates = append(gates, d)
		default:
			below = append(below, d)
		}
	}

	// These steps run at once, since each load may wait for I/O that only another one releases.
	steps := []func() error{func() error {
		return async.ForEach(s.Legs(), func(leg *record.Leg) error { return l.node.Links.Remove(ctx, *leg) })
	}}
	for _, d := range below {
		if d.Target == devmapper.Mirror && len(gates) > 0 {
			steps = append(steps, func() error { return l.gate.replaceMirror(ctx, s, d, deadTable(d)) })
		}
	}
	if err := async.Together(steps...); err != nil {
		return err
	}

	for _, gate := range gates {
		if !gate.Works() {
			below = append(below, gate) // it never had a table, so no pod has it
		} else if err := l.endGate(ctx, gate); err != nil {
			return err
		}
	}
	return l.node.remove(ctx, below)
}

func (l *Layout) endGate(ctx context.Context, gate devmapper.Device) (err error) {
	if gate.Queueing {
		err = l.node.Mapper.SetQueueing(gate.Name, false) // an earlier change may wait for what is queued
	}
	return errors.Join(err, l.node.End(ctx, gate))
}
