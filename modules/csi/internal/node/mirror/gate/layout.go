package gate

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Layout gives one volume the devices that its state asks for. The caller holds the volume's lock, except for MarksWriteOnly.
type Layout struct {
	node *Node
	gate *Gate
	file *record.File
	// converged is the MirrorName of the last state whose devices were completed.
	converged string
	// marking is true while the queue of the joining leg fails on purpose.
	marking atomic.Bool
}

// NewLayout returns the layout of the devices below a gate.
func NewLayout(g *Gate) *Layout { return &Layout{node: g.node, gate: g, file: g.file} }

// Scope says how far Converge goes.
type Scope int

const (
	// Whole completes the devices of the generation.
	Whole Scope = iota
	// FailoverOnly stops as soon as the I/O of a lost leg is released, so that other volumes get their turn.
	FailoverOnly
)

// Converge first releases the I/O that waits for legs which were given up, and then puts the gate on the generation's
// dm-mirror. postponed is true if it has left the second part to a later call, because of its scope.
//
// If the volume does not serve pods, or the generation is complete already, Converge only disconnects the dropped and
// unused legs, and parks the queues of the dropped ones.
func (l *Layout) Converge(ctx context.Context, scope Scope) (postponed bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, l.node.Timeout)
	defer cancel()
	s := l.file.Load()
	if !s.Serves() || l.converged == MirrorName(s) {
		if err := l.endLegs(ctx, nil); err != nil {
			return false, err
		}
		return false, l.ParkDropped(ctx)
	}
	a, err := l.newAttempt(s)
	if err != nil {
		return false, err
	}
	wasFailingOver := s.FailingOver()
	if err := errors.Join(a.releaseIO(ctx), l.gate.Adjust(s)); err != nil {
		return false, err
	}
	hasGate := a.found.Gate(s).Works()
	switch {
	case hasGate && a.anyLegAway():
		return false, fmt.Errorf("%w: I/O waits for a replica", legs.ErrAway) // and so would a new table
	case hasGate && scope == FailoverOnly && wasFailingOver:
		return true, nil
	}
	if err := a.loadGate(ctx); err != nil {
		return false, err
	}
	if err := a.removeOld(ctx); err != nil {
		return false, err
	}
	l.converged = MirrorName(s)
	return false, nil
}

// MarksWriteOnly reports whether the joining leg looks lost only because it is being made write-only.
func (l *Layout) MarksWriteOnly() bool { return l.marking.Load() }

// Steady reports whether each write that is not in flight in the gate has reached all members, or none.
func (l *Layout) Steady(s *record.State) bool {
	all, err := l.node.Devices(s)
	if err != nil || l.converged != MirrorName(s) || all.Contain(Troubled) {
		return false
	}
	gate := all.Gate(s)
	return gate.Queueing && !gate.Suspended && gate.FailedPaths == 0
}

// ParkDropped parks the queues of the dropped legs that are not redirected. A queue stays like that while too few members are left.
func (l *Layout) ParkDropped(ctx context.Context) error {
	return async.ForEach(l.file.Load().Dropped, func(leg *record.Leg) error { return l.node.Links.Park(ctx, *leg) })
}

// endLegs disconnects the dropped legs, and removes the unused ones. A dropped leg that still works may finish its I/O
// until grace is closed. With a nil channel it is disconnected at once.
func (l *Layout) endLegs(ctx context.Context, grace <-chan struct{}) error {
	s := l.file.Load().Clone()
	if len(s.Unused) == 0 && !s.FailingOver() {
		return nil
	}
	disconnect := func(leg *record.Leg) error {
		if leg.Disconnected {
			return nil // the replica may have a new leg by now
		}
		if grace != nil && l.stillWorks(*leg) {
			<-grace
		}
		leg.Disconnected = true
		return l.node.Links.Disconnect(ctx, *leg, legs.Fenced)
	}
	remove := func(leg *record.Leg) error {
		if err := l.node.Links.Disconnect(ctx, *leg, legs.Fenced); err != nil {
			return err
		}
		return l.node.Links.Remove(ctx, *leg)
	}
	err := async.Together(
		func() error { return async.ForEach(s.Dropped, disconnect) },
		func() error { return async.ForEach(s.Unused, remove) },
	)
	if err != nil {
		return err
	}
	s.Unused = nil
	return l.file.Save(s)
}

// stillWorks is also true for a leg that cannot be observed.
func (l *Layout) stillWorks(leg record.Leg) bool {
	if leg.TooSlow {
		return false
	}
	link, err := l.node.Links.Observe(leg)
	return err != nil || link.Away == nil
}
