package mirror

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// The top device is a gate. An error from below closes it, so that pods wait instead of getting that error: from a
// mirror whose legs have all failed, or from a queue that refuses read-ahead while it is parked or gets a new table.

// adjustGate is setGate for the devices as they are now.
func (v *volume) adjustGate(s *state) error {
	all, err := v.devicesOf(s)
	if err != nil {
		return err
	}
	return v.setGate(s, all)
}

// setGate closes the gate above a mirror that has diverged, and opens it when no mirror is in trouble.
func (v *volume) setGate(s *state, all devices) error {
	top := all[s.top()]
	if !queues(top) {
		return nil
	}
	if !top.Queueing && !top.Suspended && !v.changing(top.Name) && !v.closing.Load() {
		if err := v.Mapper.SetQueueing(top.Name, true); err != nil {
			return err
		}
		top.Queueing = true
	}
	switch {
	case all.contain(diverged):
		return errors.Join(v.closeGate(top), v.showWaiting(s))
	case all.contain(troubled):
		return v.showWaiting(s)
	case top.FailedPaths > 0:
		if all, err := v.devicesOf(s); err != nil || all.contain(troubled) {
			return err // the mirror was read just before it failed, and the gate just after
		}
	}
	v.gating <- struct{}{}
	defer func() { <-v.gating }()
	v.shut = false
	return v.reopen(s, top)
}

func queues(d devmapper.Device) bool {
	return d.Target == devmapper.Gate || d.Target == devmapper.Multipath
}

// closeGate leaves a gate that is being suspended, which admits nothing either. A kill would leave it without
// queueing, and it would then fail I/O if it were closed.
func (v *volume) closeGate(top devmapper.Device) error {
	v.gating <- struct{}{}
	defer func() { <-v.gating }()
	if v.shut = true; !top.Queueing || v.draining.Load() {
		return nil
	}
	return v.Mapper.Hold(top)
}

// replaceMirror gives a mirror another table, which gets the writes that it holds. It first lets all other I/O end.
// The load then has nothing to wait for, so a kill cannot leave the mirror stuck.
func (v *volume) replaceMirror(ctx context.Context, s *state, mirror devmapper.Device, t devmapper.Table) error {
	top, err := v.device(s.top())
	if err == nil && queues(top) {
		if err = v.closeGate(top); err == nil {
			err = v.awaitIdleLegs(ctx, mirror.Mirror.Used())
		}
	}
	if err == nil {
		mirror, err = v.device(mirror.Name)
	}
	if err != nil || mirror.Name == "" {
		return err
	}
	if s.open() && s.unjudged(mirror) {
		return errAgain // the new table would erase the evidence
	}
	return v.ensure(ctx, mirror.Name, t)
}

// awaitIdleLegs wants to see them idle several times, since a write passes through a kernel thread on its way to them.
func (v *volume) awaitIdleLegs(ctx context.Context, legs []blockdev.Number) error {
	const times = 3
	idle := 0
	return poll(ctx, func() (bool, error) {
		if s := v.state.Load(); s != nil {
			uncounted, err := v.queuesOf(s.legs(), func(d devmapper.Device) bool { return d.Parked && slices.Contains(legs, d.Number) })
			if err != nil || len(uncounted) > 0 {
				return false, err
			}
		}
		for _, leg := range legs {
			if a, err := v.Mapper.Activity(leg); err != nil || a.InFlight > 0 {
				idle = 0
				return false, err
			}
		}
		idle++
		return idle == times, nil
	})
}

// failWaiting fails the I/O that waits in the queue of the only member, as that of a single volume would fail.
func (v *volume) failWaiting(top, queue devmapper.Device) (err error) {
	const failingTime = 50 * time.Millisecond
	v.Log.Info("the only replica keeps failing a request; the I/O that is queued fails", "volume", v.Name)
	s, all := v.state.Load(), []devmapper.Device{queue}
	for _, leg := range s.Dropped {
		if dropped, _ := v.Links.Queue(leg); dropped.Queueing && dropped.Backing == queue.Number {
			all = append(all, dropped)
		}
	}
	if top.Queueing {
		all = append(all, top)
	}
	for _, d := range slices.Backward(all) {
		err = errors.Join(err, v.Mapper.SetQueueing(d.Name, false))
	}
	<-time.After(failingTime)
	for _, d := range slices.Backward(all) {
		err = errors.Join(err, v.Mapper.SetQueueing(d.Name, true))
	}
	return err
}
