package gate

import (
	"context"
	"errors"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// A queue without a path is parked, because the kernel would retry its I/O in a busy loop. A parked queue refuses
// read-ahead, and the gate or a redirected queue above it then holds that request in the same loop. Those two cannot be
// parked, since they have I/O in flight below them. So the parked queues are resumed for a moment to take the request.
// Each reader that arrives during the outage causes that once, and then waits.

// passingTime is what the kernel's threads get to move waiting I/O from one device to the next. If they take longer,
// read-ahead is refused again, and the next round of the monitor tries once more.
const passingTime = 50 * time.Millisecond

// AdmitReadAhead opens a gate that has closed above a parked queue. It must be called without the volume's lock, which
// a repair holds for as long as it tries to connect.
func (g *Gate) AdmitReadAhead() {
	select {
	case g.lock <- struct{}{}:
		defer g.release()
	default:
		return
	}
	s := g.file.Load()
	if !s.Open() || g.closedOnPurpose {
		return
	}
	if err := g.reopenUnlessTroubled(s); err != nil {
		g.log.Error(err, "a read that waits keeps a processor busy")
	}
}

func (g *Gate) reopenUnlessTroubled(s *record.State) error {
	// The gate is read before the dm-mirrors, whose failure may be what has closed it.
	gate, err := g.node.Device(s.GateName())
	if err != nil || !gate.Queueing {
		return err
	}
	all, err := g.node.Devices(s)
	if err != nil || all.Contain(Troubled) {
		return err
	}
	return g.reopen(s, gate)
}

// reopen reinstates the gate if it is closed, and the redirected queues that have failed paths. The caller holds g.lock.
func (g *Gate) reopen(s *record.State, gate devmapper.Device) error {
	closed, err := legs.Queues(g.node.Links, s.Dropped, func(d devmapper.Device) bool { return d.Stacked() && d.FailedPaths > 0 })
	if gate.FailedPaths > 0 {
		closed = append(closed, gate)
	}
	if err != nil || len(closed) == 0 {
		return err
	}
	resumed, err := g.resumeParked(s.Legs())
	for _, d := range closed {
		err = errors.Join(err, g.node.Mapper.Reinstate(d))
	}
	if len(resumed) > 0 {
		<-time.After(passingTime)
	}
	// A queue without a path has sent nothing on. So parking waits only for a queue that gets a new table at this moment.
	ctx, cancel := context.WithTimeout(context.Background(), g.node.Timeout)
	defer cancel()
	for _, d := range resumed {
		err = errors.Join(err, async.Abandonable(ctx, func() error { return g.node.Mapper.Park(d.Name) }))
	}
	return err
}

// resumeMembers resumes the parked queues of the members for good. Their statistics then count the I/O that waits in
// them, which the repair of a troubled dm-mirror depends on.
func (g *Gate) resumeMembers(s *record.State) error {
	g.acquire()
	defer g.release()
	resumed, err := g.resumeParked(s.Members)
	if len(resumed) > 0 {
		<-time.After(passingTime)
	}
	return err
}

// resumeParked returns the queues that it has resumed.
func (g *Gate) resumeParked(of []record.Leg) ([]devmapper.Device, error) {
	queues, err := legs.Queues(g.node.Links, of, func(d devmapper.Device) bool { return d.Parked })
	for _, d := range queues {
		_, failure := g.node.Mapper.Resume(d.Name)
		err = errors.Join(err, failure)
	}
	return queues, err
}
