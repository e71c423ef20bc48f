package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/detach"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// partingTime is how long a leg that was given up and still works may take to finish its I/O.
const partingTime = 2 * time.Second

// layout is one attempt to make the devices what the state says.
type layout struct {
	*volume
	s *state
	// found are the devices before it, and links those of the active legs.
	found devices
	links []Link
}

// converge first releases the I/O that waits for legs which were given up, and then replaces the mirror.
func (v *volume) converge(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, v.Patience)
	defer cancel()
	s := v.state.Load()
	if !s.serves() || v.converged == s.mirror() {
		if err := v.endLegs(ctx, nil); err != nil {
			return err
		}
		return v.parkDropped(ctx)
	}
	l := &layout{volume: v, s: s}
	if l.found, err = v.devicesOf(s); err != nil {
		return err
	}
	if l.found.contain(s.unjudged) || s.Joining != nil && s.Joining.CopiedByKernel {
		return errAgain // the members must be chosen first
	}
	for _, leg := range s.active() {
		link, err := v.linkOf(leg)
		if err != nil {
			return err
		}
		l.links = append(l.links, link)
	}
	if err := errors.Join(l.release(ctx), v.adjustGate(s)); err != nil {
		return err
	}
	if l.found[s.top()].Works() && slices.ContainsFunc(l.links, func(link Link) bool { return link.Away != nil }) {
		return fmt.Errorf("%w: I/O waits for a replica", ErrAway) // and so would a new table
	}
	if v.hurried && s.failingOver() && l.found[s.top()].Works() {
		return errReleased
	}
	if err := l.loadTop(ctx); err != nil {
		return err
	}
	if err = l.removeOld(ctx); err == nil {
		v.converged = s.mirror()
	}
	return err
}

// release runs all steps at once, since each may wait for I/O that only another one releases.
func (l *layout) release(ctx context.Context) error {
	if l.changing(l.s.top()) {
		// A kill would leave the gate without queueing. So no queue may be left so too, by a load that waits for its leg.
		if err := l.endLegs(ctx, nil); err != nil {
			return err
		}
	}
	parting, parted := context.WithTimeout(ctx, partingTime)
	defer parted()
	steps := []func() error{
		func() error {
			defer parted()
			return forEach(l.s.Dropped, func(leg *Leg) error { return l.redirect(ctx, *leg) })
		},
		func() error { return l.endLegs(ctx, parting.Done()) },
	}
	for _, d := range l.found.old(l.s) {
		if troubled(d) {
			steps = append(steps, func() error {
				base, err := l.base(ctx)
				if err != nil {
					return err
				}
				return l.replaceMirror(ctx, l.s, d, devmapper.Table{Target: devmapper.Linear, Backing: base.Number, Size: d.Size})
			})
		}
	}
	return together(steps...)
}

// redirect points a dropped leg at any member, since each has got the same writes from the mirror. Only a member
// that was rebuilt while those writes waited has not. Then they go to all members again.
func (l *layout) redirect(ctx context.Context, leg Leg) (err error) {
	to := l.links[len(l.links)-len(l.s.Members)].Queue
	for _, d := range l.found {
		lacks := func(link Link) bool { return !slices.Contains(d.Mirror.Legs[:], link.Queue.Number) }
		if d.Target == devmapper.Mirror && slices.ContainsFunc(l.links, lacks) {
			if to, err = l.base(ctx); err != nil {
				return err
			}
		}
	}
	return l.Links.Redirect(ctx, leg, to)
}

func (v *volume) disconnect(ctx context.Context, leg Leg, fenced bool) error {
	leg.Fenced = fenced
	return v.Links.Disconnect(ctx, leg)
}

// endLegs disconnects the legs that are given up, and removes those that nothing waits for. One that still
// works is disconnected when parted is closed, unless that is nil.
func (v *volume) endLegs(ctx context.Context, parted <-chan struct{}) error {
	s := v.state.Load().clone()
	if len(s.Unused) == 0 && !s.failingOver() {
		return nil
	}
	err := together(func() error {
		return forEach(s.Dropped, func(leg *Leg) error {
			if leg.Disconnected {
				return nil // its replica may have a new leg by now
			}
			if parted != nil && !leg.Hangs && !v.isAway(*leg) {
				<-parted
			}
			leg.Disconnected = true
			return v.disconnect(ctx, *leg, true)
		})
	}, func() error {
		return forEach(s.Unused, func(leg *Leg) error {
			if err := v.disconnect(ctx, *leg, true); err != nil {
				return err
			}
			return v.Links.Remove(ctx, *leg)
		})
	})
	if s.Unused = nil; err != nil {
		return err
	}
	return v.save(s)
}

// base returns the device that writes to all active legs, and creates it if necessary.
func (l *layout) base(ctx context.Context) (d devmapper.Device, err error) {
	if len(l.links) == 1 {
		return l.links[0].Queue, nil
	}
	if len(l.links) > devmapper.MaxLegs {
		return d, fmt.Errorf("a mirror cannot have %d legs", len(l.links))
	}
	if d = l.found[l.s.mirror()]; !d.Works() {
		t := devmapper.Table{Target: devmapper.Mirror, Size: l.s.Size, Mirror: devmapper.MirrorTable{RegionSize: regionSize(l.s.Size)}}
		for i, link := range l.links {
			t.Mirror.Legs[i] = link.Queue.Number
		}
		if err = l.ensure(ctx, l.s.mirror(), t); err == nil {
			d, err = l.device(l.s.mirror())
		}
	}
	if err == nil && l.s.joined() && l.found[l.s.top()].Backing != d.Number {
		err = l.blind(ctx, d, l.links[0].Queue)
	}
	return d, err
}

// blind makes a new mirror never read its first leg, not even when the others fail. The kernel has no option for
// that, but does it after the leg has failed a read.
func (l *layout) blind(ctx context.Context, mirror, first devmapper.Device) (err error) {
	l.blinding.Store(true)
	defer l.blinding.Store(false)
	if mirror.Health[0] == devmapper.Healthy {
		var offset int64
		if offset, err = l.goodBlock(ctx, l.s.Members[0]); err == nil {
			err = errors.Join(l.Mapper.SetQueueing(first.Name, false), l.Mapper.Hold(first))
		}
		if err == nil {
			err = l.withDisk(ctx, mirror.Path, func(disk Disk) error { return readBlock(disk, offset) })
		}
	}
	if err := errors.Join(err, l.Mapper.Reinstate(first), l.Mapper.SetQueueing(first.Name, true)); err != nil {
		return err
	}
	if mirror, err = l.device(mirror.Name); err == nil && (mirror.Health[0] != devmapper.FailedRead || troubled(mirror)) {
		return errAgain
	}
	return err
}

// goodBlock finds one that a member can read. A bad one would hold up the I/O of pods in its queue.
func (l *layout) goodBlock(ctx context.Context, leg Leg) (int64, error) {
	return detach.Value(ctx, "read replica "+leg.Name, func() (int64, error) {
		disk, err := l.openLeg(leg, false)
		if err != nil {
			return 0, err
		}
		offset, err := findReadable(disk, l.s.Size)
		return offset, errors.Join(err, disk.Close())
	}, nil)
}

func (l *layout) loadTop(ctx context.Context) error {
	base, err := l.base(ctx)
	if err != nil {
		return err
	}
	// The load would wait for what such a mirror holds, and a kill would leave a closed gate that fails I/O.
	if all, err := l.devicesOf(l.s); err != nil || all.contain(func(d devmapper.Device) bool { return troubled(d) && d.Name != l.s.top() }) {
		return cmp.Or(err, errAgain)
	}
	if err := l.ensure(ctx, l.s.top(), devmapper.Table{Target: devmapper.Gate, Backing: base.Number, Size: l.s.Size}); err != nil {
		return err
	}
	return l.call(ctx, l.s.top(), func(top devmapper.Device) error {
		if err := l.Mapper.CountWrites(top); err != nil {
			l.Log.Error(err, "writes are not counted, so a replica that returns is compared as a whole", "volume", l.Name)
		}
		return nil
	})
}

// removeOld is called when no I/O passes through the dropped legs and the earlier generations any more.
func (l *layout) removeOld(ctx context.Context) error {
	if err := l.remove(ctx, l.found.old(l.s)); err != nil || len(l.s.Dropped)+len(l.s.Judged) == 0 {
		return err
	}
	if err := forEach(l.s.Dropped, func(leg *Leg) error { return l.Links.Remove(ctx, *leg) }); err != nil {
		return err
	}
	return l.change(func(s *state) { s.Dropped, s.Judged = nil, nil })
}
