package mirror

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// A queue without a path is parked, because the kernel would retry its I/O in a busy loop. A parked queue refuses
// read-ahead, and the gate or a redirected queue above it then holds that request in the same loop. Those cannot be
// parked, since they have I/O in flight below them. So the parked queues are resumed for a moment to take the request.
// Each reader that arrives during the outage causes that once, and then waits.

// passingTime is what the kernel's threads get to move waiting I/O from one device to the next. If they take longer,
// read-ahead is refused again, and the next round tries once more.
const passingTime = 50 * time.Millisecond

// queuesOf returns those of the legs that match.
func (v *volume) queuesOf(legs []Leg, matches func(devmapper.Device) bool) (found []devmapper.Device, _ error) {
	for _, leg := range legs {
		queue, err := v.Links.Queue(leg)
		if err != nil {
			return nil, err
		}
		if matches(queue) {
			found = append(found, queue)
		}
	}
	return found, nil
}

func parked(d devmapper.Device) bool { return d.Parked }

// admitReadAhead is for a gate that has closed above a parked queue. It does not wait for the volume's lock, which
// a repair holds for as long as it tries to connect.
func (v *volume) admitReadAhead() {
	select {
	case v.gating <- struct{}{}:
		defer func() { <-v.gating }()
	default:
		return
	}
	s := v.state.Load()
	if !s.open() || v.shut {
		return
	}
	// The gate is read before the mirrors, whose failure may be what has closed it.
	top, err := v.device(s.top())
	if err == nil && top.Queueing {
		var all devices
		if all, err = v.devicesOf(s); err == nil && !all.contain(troubled) {
			err = v.reopen(s, top)
		}
	}
	if err != nil {
		v.Log.Error(err, "a read that waits keeps a processor busy", "volume", v.Name)
	}
}

// reopen reinstates the gate if it is closed, and the redirected queues that have failed paths. The caller holds gating.
func (v *volume) reopen(s *state, top devmapper.Device) error {
	closed, err := v.queuesOf(s.Dropped, func(d devmapper.Device) bool { return d.Stacked() && d.FailedPaths > 0 })
	if top.FailedPaths > 0 {
		closed = append(closed, top)
	}
	if err != nil || len(closed) == 0 {
		return err
	}
	resumed, err := v.resumeParked(s.legs())
	for _, d := range closed {
		err = errors.Join(err, v.Mapper.Reinstate(d))
	}
	if len(resumed) > 0 {
		<-time.After(passingTime)
	}
	// A queue without a path has sent nothing on. So this waits only for one that gets a new table at this moment.
	ctx, cancel := context.WithTimeout(context.Background(), v.Patience)
	defer cancel()
	for _, d := range resumed {
		err = errors.Join(err, abandonable(ctx, func() error { return v.Mapper.Park(d.Name) }))
	}
	return err
}

// showWaiting resumes the queues of the members for good. Their statistics then count the I/O that waits in them,
// which the repair of a troubled mirror depends on.
func (v *volume) showWaiting(s *state) error {
	v.gating <- struct{}{}
	defer func() { <-v.gating }()
	resumed, err := v.resumeParked(s.Members)
	if len(resumed) > 0 {
		<-time.After(passingTime)
	}
	return err
}

func (v *volume) resumeParked(legs []Leg) ([]devmapper.Device, error) {
	queues, err := v.queuesOf(legs, parked)
	for _, d := range queues {
		_, failure := v.Mapper.Resume(d.Name)
		err = errors.Join(err, failure)
	}
	return queues, err
}

// parkDropped is for legs that were given up and are not redirected, because too few members are left.
func (v *volume) parkDropped(ctx context.Context) error {
	return forEach(v.state.Load().Dropped, func(leg *Leg) error { return v.Links.Park(ctx, *leg) })
}

// mayPark reports whether a repair may park the queues of these members.
func (v *volume) mayPark(members []member) bool {
	if !slices.ContainsFunc(members, member.troubled) {
		return false
	}
	all, err := v.devicesOf(v.state.Load())
	return err == nil && !all.contain(troubled)
}
