package gate

import (
	"context"
	"errors"
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Drain returns when all I/O has ended that pods had begun before the call. It suspends and resumes the gate. Loading
// the same table would take only one call, but would open a gate that an error has closed meanwhile.
func (g *Gate) Drain(ctx context.Context, s *record.State) error {
	return g.drain(ctx, s, func() {})
}

// DrainAndCount is a Drain that also reads the gate's counters, while nothing changes them.
func (g *Gate) DrainAndCount(ctx context.Context, s *record.State) (devmapper.Writes, error) {
	read := make(chan devmapper.Writes, 1) // the drain may go on after ctx has ended
	if err := g.drain(ctx, s, func() { read <- g.node.Counters(s) }); err != nil {
		return devmapper.Writes{}, err
	}
	return <-read, nil
}

func (g *Gate) drain(ctx context.Context, s *record.State, do func()) error {
	return async.Poll(ctx, func() (bool, error) {
		err := g.node.change(ctx, s.GateName(), func(devmapper.Device) error { return g.whileDrained(s, do) })
		if errors.Is(err, legs.ErrChanged) {
			return false, nil
		}
		return true, err
	})
}

// whileDrained calls do while the gate has no I/O in flight. It returns legs.ErrChanged instead while the gate is closed,
// or a dm-mirror may hold I/O.
func (g *Gate) whileDrained(s *record.State, do func()) error {
	g.draining.Store(true)
	defer g.draining.Store(false)
	all, err := g.node.Devices(s)
	if err != nil {
		return err
	}
	gate := all.Gate(s)
	switch {
	case gate.Suspended: // the volume is frozen for a snapshot
		do()
		return nil
	case gate.Target != devmapper.Gate || gate.FailedPaths > 0:
		return legs.ErrChanged
	case all.Contain(Diverged) && gate.Queueing:
		if err := g.node.Mapper.Hold(gate); err != nil {
			return err
		}
		return legs.ErrChanged
	case all.Contain(Troubled):
		return legs.ErrChanged
	}
	if err := g.node.Mapper.Suspend(gate.Name); err != nil {
		return err
	}
	do()
	_, err = g.node.Mapper.Resume(gate.Name)
	return err
}

// EndLeftoverDrain resumes a gate that the last plugin has suspended before it was killed.
func (g *Gate) EndLeftoverDrain(s *record.State) error {
	gate, err := g.node.Device(s.GateName())
	if gate.Suspended {
		_, err = g.node.Mapper.Resume(gate.Name)
	}
	return err
}

// AwaitWritesOfMembers returns when each member has been seen without a write in flight. It takes the place of Drain
// while the volume has too few members, and the gate's writes wait for a leg that was given up.
func (g *Gate) AwaitWritesOfMembers(ctx context.Context, s *record.State) error {
	return async.ForEach(s.Members, func(leg *record.Leg) error {
		return async.Poll(ctx, func() (bool, error) {
			link, err := legs.Require(g.node.Links, *leg)
			if err != nil || link.Away != nil { // a parked queue does not count what it holds
				return false, err
			}
			return hasNoWrites(g.node.Mapper, link.Queue.Number)
		})
	})
}

// hasNoWrites reports whether a queue has no write in flight. A count of zero proves that only if no write has ended while it was read.
func hasNoWrites(mapper devmapper.Mapper, queue blockdev.Number) (bool, error) {
	before, err := mapper.Activity(queue)
	if err != nil {
		return false, err
	}
	inFlight, err := mapper.WritesInFlight(queue)
	if err != nil || inFlight > 0 {
		return false, err
	}
	after, err := mapper.Activity(queue)
	return err == nil && after.Writes == before.Writes && after.Discards == before.Discards, err
}

// awaitIdle waits until queues have no I/O in flight. It must see them idle several times in a row, because a write
// passes through a kernel thread on its way from the dm-mirror to them. No request may end between those times, because
// that could have made a count zero by accident.
func (g *Gate) awaitIdle(ctx context.Context, queues []blockdev.Number) error {
	const times = 3
	seenIdle, endedBefore := 0, int64(0)
	return async.Poll(ctx, func() (bool, error) {
		if parked, err := g.anyParked(queues); err != nil || parked {
			return false, err // a parked queue does not count what it holds
		}
		var ended int64
		for _, queue := range queues {
			activity, err := g.node.Mapper.Activity(queue)
			if err != nil || activity.InFlight > 0 {
				seenIdle = 0
				return false, err
			}
			ended += activity.Reads + activity.Writes + activity.Discards
		}
		if ended != endedBefore {
			seenIdle = 0
		}
		endedBefore = ended
		seenIdle++
		return seenIdle == times, nil
	})
}

func (g *Gate) anyParked(queues []blockdev.Number) (bool, error) {
	s := g.file.Load()
	if s == nil {
		return false, nil
	}
	parked, err := legs.Queues(g.node.Links, s.Legs(), func(d devmapper.Device) bool { return d.Parked && slices.Contains(queues, d.Number) })
	return len(parked) > 0, err
}
