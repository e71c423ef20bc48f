package gate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/detach"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// graceTime is how long a leg that was given up and still works may take to finish its I/O.
const graceTime = 2 * time.Second

// attempt is one attempt to make the devices what a state says.
type attempt struct {
	layout *Layout
	node   *Node
	state  *record.State
	// found are the devices before the attempt, and links are those of the state's active legs, in their order.
	found Devices
	links []legs.Link
}

func (l *Layout) newAttempt(s *record.State) (*attempt, error) {
	found, err := l.node.Devices(s)
	if err != nil {
		return nil, err
	}
	_, unjudged := found.Unjudged(s)
	copiedByKernel := s.Joining != nil && s.Joining.CopiedByKernel
	if unjudged || copiedByKernel {
		return nil, legs.ErrChanged // the members must be chosen first
	}
	a := &attempt{layout: l, node: l.node, state: s, found: found}
	for _, leg := range s.Active() {
		link, err := legs.Require(l.node.Links, leg)
		if err != nil {
			return nil, err
		}
		a.links = append(a.links, link)
	}
	return a, nil
}

func (a *attempt) anyLegAway() bool {
	return slices.ContainsFunc(a.links, func(link legs.Link) bool { return link.Away != nil })
}

// releaseIO lets all I/O go on that waits in the queue of a dropped leg, or in a dm-mirror of an earlier generation.
// It runs all steps at once, since each may wait for I/O that only another one releases.
func (a *attempt) releaseIO(ctx context.Context) error {
	if a.node.changing(a.state.GateName()) {
		// If the plugin is killed while a device gets a new table, that device is left without queueing. The gate is at that
		// risk now. So the dropped legs are disconnected first, and the new tables of their queues need not wait for them.
		if err := a.layout.endLegs(ctx, nil); err != nil {
			return err
		}
	}
	grace, endGrace := context.WithTimeout(ctx, graceTime)
	defer endGrace()
	redirectAll := func() error {
		defer endGrace()
		return async.ForEach(a.state.Dropped, func(leg *record.Leg) error { return a.redirect(ctx, *leg) })
	}
	steps := []func() error{redirectAll, func() error { return a.layout.endLegs(ctx, grace.Done()) }}
	for _, mirror := range a.found.old(a.state) {
		if Troubled(mirror) {
			steps = append(steps, func() error { return a.forwardHeldWrites(ctx, mirror) })
		}
	}
	return async.Together(steps...)
}

// redirect points the queue of a dropped leg at any one member, since each member has got the same writes from the
// dm-mirror. Only a member that was rebuilt while those writes waited has not. Then they go to all members again.
func (a *attempt) redirect(ctx context.Context, leg record.Leg) (err error) {
	firstMember := len(a.links) - len(a.state.Members)
	to := a.links[firstMember].Queue
	if a.found.Contain(a.lacksActiveLeg) {
		to, err = a.ensureBase(ctx)
		if err != nil {
			return err
		}
	}
	return a.node.Links.Redirect(ctx, leg, to)
}

// lacksActiveLeg reports whether a device is a dm-mirror that does not write to all active legs.
func (a *attempt) lacksActiveLeg(d devmapper.Device) bool {
	missing := func(link legs.Link) bool { return !slices.Contains(d.Mirror.Legs[:], link.Queue.Number) }
	return d.Target == devmapper.Mirror && slices.ContainsFunc(a.links, missing)
}

// forwardHeldWrites sends the failed writes that an old dm-mirror holds to the legs of this generation.
func (a *attempt) forwardHeldWrites(ctx context.Context, mirror devmapper.Device) error {
	base, err := a.ensureBase(ctx)
	if err != nil {
		return err
	}
	return a.layout.gate.replaceMirror(ctx, a.state, mirror, devmapper.Table{Target: devmapper.Linear, Backing: base.Number, Size: mirror.Size})
}

// ensureBase returns the device that writes to all active legs: their dm-mirror, or the queue of the only one.
func (a *attempt) ensureBase(ctx context.Context) (devmapper.Device, error) {
	if len(a.links) == 1 {
		return a.links[0].Queue, nil
	}
	mirror, err := a.ensureMirror(ctx)
	if err != nil {
		return mirror, err
	}
	if a.state.Joined() && !a.isBelowGate(mirror) {
		err = a.markWriteOnly(ctx, mirror, a.links[0].Queue)
	}
	return mirror, err
}

func (a *attempt) ensureMirror(ctx context.Context) (devmapper.Device, error) {
	if len(a.links) > devmapper.MaxLegs {
		return devmapper.Device{}, fmt.Errorf("a mirror cannot have %d legs", len(a.links))
	}
	name := MirrorName(a.state)
	if mirror := a.found[name]; mirror.Works() {
		return mirror, nil
	}
	t := devmapper.Table{Target: devmapper.Mirror, Size: a.state.Size, Mirror: devmapper.MirrorTable{RegionSize: regionSize(a.state.Size)}}
	for i, link := range a.links {
		t.Mirror.Legs[i] = link.Queue.Number
	}
	if err := a.node.ensure(ctx, name, t); err != nil {
		return devmapper.Device{}, err
	}
	return a.node.Device(name)
}

// regionSize returns 1 MiB, or more for a volume whose log would otherwise have over a million bits.
func regionSize(size int64) int64 {
	region := int64(1 << 20)
	for size/region > 1<<20 {
		region *= 2
	}
	return region
}

// markWriteOnly makes a new dm-mirror never read its first leg, not even when the other legs fail. The kernel has no
// option for that, but does it after the leg has failed a read.
func (a *attempt) markWriteOnly(ctx context.Context, mirror, queue devmapper.Device) (err error) {
	a.layout.marking.Store(true)
	defer a.layout.marking.Store(false)
	if mirror.Health[0] == devmapper.Healthy {
		err = a.failOneRead(ctx, mirror, queue)
	}
	// A plugin that was killed may have left the queue failing, so it is restored in any case.
	if err := errors.Join(err, a.node.Mapper.Reinstate(queue), a.node.Mapper.SetQueueing(queue.Name, true)); err != nil {
		return err
	}
	mirror, err = a.node.Device(mirror.Name)
	if err != nil {
		return err
	}
	if mirror.Health[0] != devmapper.FailedRead || Troubled(mirror) {
		return legs.ErrChanged
	}
	return nil
}

// failOneRead makes the queue of the dm-mirror's first leg fail all I/O, and reads a block through the dm-mirror.
func (a *attempt) failOneRead(ctx context.Context, mirror, queue devmapper.Device) error {
	offset, err := a.findGoodBlock(ctx, a.state.Members[0])
	if err != nil {
		return err
	}
	if err := errors.Join(a.node.Mapper.SetQueueing(queue.Name, false), a.node.Mapper.Hold(queue)); err != nil {
		return err
	}
	return disk.Use(ctx, a.node.Disks, mirror.Path, func(d disk.Disk) error { return disk.ReadBlock(d, offset) })
}

// findGoodBlock returns an offset that a member can read. A bad block would hold up the I/O of pods in the member's queue.
func (a *attempt) findGoodBlock(ctx context.Context, member record.Leg) (int64, error) {
	return detach.Value(ctx, "read replica "+member.Name, func() (int64, error) {
		d, err := legs.Open(a.node.Links, a.node.Disks, member, false)
		if err != nil {
			return 0, err
		}
		offset, err := disk.FindReadable(d, a.state.Size)
		return offset, errors.Join(err, d.Close())
	}, nil)
}

// loadGate points the gate at the devices of this generation, and creates the gate if necessary.
func (a *attempt) loadGate(ctx context.Context) error {
	name := a.state.GateName()
	base, err := a.ensureBase(ctx)
	if err != nil {
		return err
	}
	base, err = a.ensureSectorSize(ctx, base)
	if err != nil {
		return err
	}
	now, err := a.node.Devices(a.state)
	if err != nil {
		return err
	}
	if now.Contain(func(d devmapper.Device) bool { return Troubled(d) && d.Name != name }) {
		// The load would wait for what that dm-mirror holds, and a kill would leave a closed gate that fails I/O.
		return legs.ErrChanged
	}
	if err := a.node.ensure(ctx, name, devmapper.Table{Target: devmapper.Gate, Backing: base.Number, Size: a.state.Size}); err != nil {
		return err
	}
	return a.node.change(ctx, name, func(gate devmapper.Device) error {
		if err := a.node.Mapper.CountWrites(gate); err != nil {
			a.layout.gate.log.Error(err, "writes are not counted, so a replica that returns is compared as a whole")
		}
		return nil
	})
}

// removeOld removes the devices of earlier generations and the queues of the dropped legs. No I/O passes through them any more.
func (a *attempt) removeOld(ctx context.Context) error {
	if err := a.node.remove(ctx, a.found.old(a.state)); err != nil {
		return err
	}
	if len(a.state.Dropped) == 0 && len(a.state.Judged) == 0 {
		return nil
	}
	if err := async.ForEach(a.state.Dropped, func(leg *record.Leg) error { return a.node.Links.Remove(ctx, *leg) }); err != nil {
		return err
	}
	return a.layout.file.Change(func(s *record.State) { s.Dropped, s.Judged = nil, nil })
}
