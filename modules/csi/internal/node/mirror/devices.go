package mirror

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/devmapper"
)

// Prefix begins the names of all devices. Top is <Prefix><volume UID>-<holder ID>-<number>, and the
// devices below it are <top>.<generation>.<role>.
const Prefix = "distort-mirror-"

func prefixOf(uid string) string { return Prefix + uid + "-" }

// The roles.
const (
	roleSet     = "set"
	roleTracker = "tracker"
	roleError   = "error"
)

func (s *state) below(role string) string { return fmt.Sprintf("%s.%d.%s", s.Top, s.Generation, role) }

// regionSize is 1 MiB, or more for a volume whose log would have over a million bits. The kernel writes
// the whole log each time that it changes.
func regionSize(size int64) int64 {
	region := int64(1 << 20)
	for size/region > 1<<20 {
		region *= 2
	}
	return region
}

// devices are those of one top, by name.
type devices map[string]devmapper.Device

func (m *Mirrors) devicesOf(s *state) (devices, error) {
	all, err := m.Mapper.List(s.Top)
	found := devices{}
	for _, d := range all {
		if d.Name == s.Top || d.Name[len(s.Top)] == '.' {
			found[d.Name] = d
		}
	}
	return found, err
}

// failed reports whether a device has answered one of these mirrors with an error.
func (all devices) failed(leg blockdev.Number) bool {
	for _, d := range all {
		if i := slices.Index(d.Mirror.Legs[:], leg); d.Target == devmapper.Mirror && i >= 0 && d.Failed[i] {
			return true
		}
	}
	return false
}

func linear(to devmapper.Device, size int64) devmapper.Table {
	return devmapper.Table{Target: devmapper.Linear, Backing: to.Number, Size: size}
}

func mirrorOf(size int64, legs ...devmapper.Device) devmapper.Table {
	t := devmapper.Table{Target: devmapper.Mirror, Size: size, Mirror: devmapper.MirrorTable{RegionSize: regionSize(size)}}
	for i, leg := range legs {
		t.Mirror.Legs[i] = leg.Number
	}
	return t
}

// call runs something that may wait for I/O, after the earlier call about that device has ended.
func (v *volume) call(ctx context.Context, device string, do func() error) error {
	key := "change " + device
	if err := v.calls.Await(ctx, key); err != nil {
		return err
	}
	return v.calls.Do(ctx, key, do)
}

// device returns the one with this name, or a zero one.
func (v *volume) device(name string) (devmapper.Device, error) {
	all, err := v.Mapper.List(name)
	if i := slices.IndexFunc(all, func(d devmapper.Device) bool { return d.Name == name }); i >= 0 {
		return all[i], nil
	}
	return devmapper.Device{}, err
}

// ensure gives a device a table, and creates it if necessary.
func (v *volume) ensure(ctx context.Context, name string, t devmapper.Table) (devmapper.Device, error) {
	err := v.call(ctx, name, func() error {
		d, err := v.device(name)
		if err == nil && d.Name == "" {
			err = v.Mapper.Create(name)
		}
		if err != nil || d.Table == t {
			return err
		}
		return v.Mapper.Load(name, t)
	})
	if err != nil {
		return devmapper.Device{}, err
	}
	return v.device(name)
}

func (v *volume) queueOf(leg Leg) (devmapper.Device, error) {
	link, err := v.Links.Observe(leg)
	if err == nil && link.Queue.Name == "" {
		err = fmt.Errorf("replica %s has no device", leg.Name)
	}
	return link.Queue, err
}

// partingTime is how long a leg that was given up and still works may take to finish its I/O.
const partingTime = 2 * time.Second

// converge makes the devices what the state says.
func (v *volume) converge(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, v.Patience)
	defer cancel()
	s := v.state.Load()
	if !s.serves() {
		return v.endLegs(ctx)
	}
	before, err := v.devicesOf(s)
	if err != nil {
		return err
	}
	old := slices.DeleteFunc(before.below(s), func(d devmapper.Device) bool {
		return d.Name == s.below(roleSet) || d.Name == s.below(roleTracker) || d.Name == s.below(roleError)
	})
	parting, loaded := context.WithTimeout(ctx, partingTime)
	untracked, tracked := context.WithTimeout(ctx, v.Patience/2)
	err = together(func() error {
		defer loaded()
		defer tracked()
		return v.load(ctx, s, old, tracked)
	}, func() error {
		// The kernel retries the I/O of a queue without a disk in a busy loop. So a leg keeps its disk until
		// that I/O has a place to go, or the failovers of many volumes would starve each other.
		if len(s.Dropped) > 0 {
			<-untracked.Done()
		}
		// A leg that only leaves is disconnected last, so that no I/O has to wait.
		if s.Complete && len(s.Unused) == 0 {
			<-parting.Done()
		}
		return v.endLegs(ctx)
	})
	if err != nil {
		return err
	}
	return v.removeOld(ctx, s, old)
}

// load points the top device, the dropped legs and the old devices at this generation. It calls tracked once it
// has the tracker, or cannot have it.
func (v *volume) load(ctx context.Context, s *state, old []devmapper.Device, tracked func()) error {
	var members []devmapper.Device
	for _, leg := range s.Members {
		queue, err := v.queueOf(leg)
		if err != nil {
			return err
		}
		members = append(members, queue)
	}
	loadTop := func(t devmapper.Table) error {
		top, err := v.ensure(ctx, s.Top, t)
		if err != nil {
			return err
		}
		return v.ensureFront(ctx, s, top)
	}
	// Each load may wait for I/O that only another one releases.
	var loads []func() error
	tracker := sync.OnceValues(func() (devmapper.Device, error) {
		defer tracked()
		return v.ensureTracker(ctx, s, members)
	})
	withTracker := func(load func(devmapper.Device) error) {
		loads = append(loads, func() error {
			t, err := tracker()
			if err != nil {
				return err
			}
			return load(t)
		})
	}
	switch {
	case !s.Complete:
		withTracker(func(t devmapper.Device) error { return loadTop(linear(t, s.Size)) })
	case len(members) == 1:
		loads = append(loads, func() error { return loadTop(linear(members[0], s.Size)) })
	default:
		loads = append(loads, func() error { return loadTop(mirrorOf(s.Size, members...)) })
	}
	for _, leg := range s.Dropped {
		withTracker(func(t devmapper.Device) error { return v.Links.Redirect(ctx, leg, t) })
	}
	for _, d := range old {
		// A mirror may hold writes for a leg that has failed.
		if d.Target == devmapper.Mirror && (!s.Complete || len(s.Dropped) > 0 || s.Aborted) {
			withTracker(func(t devmapper.Device) error {
				_, err := v.ensure(ctx, d.Name, linear(t, d.Size))
				return err
			})
		}
	}
	return together(loads...)
}

// below lists the devices but for top.
func (all devices) below(s *state) (found []devmapper.Device) {
	for name, d := range all {
		if name != s.Top {
			found = append(found, d)
		}
	}
	return found
}

// endLegs disconnects the legs that are given up, and removes those that nothing waits for.
func (v *volume) endLegs(ctx context.Context) error {
	s := v.state.Load().clone()
	if len(s.Unused) == 0 && !slices.ContainsFunc(s.Dropped, func(leg Leg) bool { return !leg.Disconnected }) {
		return nil
	}
	err := together(func() error {
		return forEach(s.Dropped, func(leg *Leg) error {
			if leg.Disconnected {
				return nil // its replica may have a new leg by now
			}
			leg.Disconnected = true
			return v.Links.Disconnect(ctx, *leg)
		})
	}, func() error {
		return forEach(s.Unused, func(leg *Leg) error {
			if err := v.Links.Disconnect(ctx, *leg); err != nil {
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

// removeOld is called when no I/O passes through the dropped legs and the earlier generations any more.
func (v *volume) removeOld(ctx context.Context, s *state, old []devmapper.Device) error {
	if len(s.Dropped) > 0 {
		if err := forEach(s.Dropped, func(leg *Leg) error { return v.Links.Remove(ctx, *leg) }); err != nil {
			return err
		}
		if err := v.change(func(s *state) { s.Dropped = nil }); err != nil {
			return err
		}
	}
	if s.Complete {
		all, err := v.devicesOf(s)
		if old = all.below(s); err != nil {
			return err
		}
	}
	return v.remove(ctx, old)
}

func (v *volume) remove(ctx context.Context, all []devmapper.Device) (err error) {
	for _, d := range all {
		err = errors.Join(err, v.call(ctx, d.Name, func() error { return v.Mapper.Remove(d.Name) }))
	}
	return err
}

// ensureTracker returns the device that writes to all members and logs where.
func (v *volume) ensureTracker(ctx context.Context, s *state, members []devmapper.Device) (tracker devmapper.Device, err error) {
	set := members[0]
	if len(members) > 1 {
		if set, err = v.ensure(ctx, s.below(roleSet), mirrorOf(s.Size, members...)); err != nil {
			return tracker, err
		}
	}
	var second devmapper.Device
	copying := s.Joining != nil && s.Joining.Copying
	if copying {
		second, err = v.queueOf(s.Joining.Leg)
	} else {
		second, err = v.ensure(ctx, s.below(roleError), devmapper.Table{Target: devmapper.Dead, Size: s.Size})
	}
	if err != nil {
		return tracker, err
	}
	name, want := s.below(roleTracker), mirrorOf(s.Size, set, second)
	if err = v.calls.Await(ctx, "change "+name); err == nil {
		tracker, err = v.device(name)
	}
	if want.Mirror.Log, want.Mirror.KeepLog = tracker.Mirror.Log, !copying; err != nil {
		return tracker, err
	}
	if tracker.Target == "" {
		region := want.Mirror.RegionSize
		log, open, err := v.Disks.InMemory(name, devmapper.NewLog((s.Size+region-1)/region))
		if err != nil {
			return tracker, err
		}
		// The loop device must stay until a load that is late has opened it, or its number might be another's.
		defer func() {
			go func() {
				_ = v.calls.Await(context.WithoutCancel(ctx), "change "+name)
				_ = open.Close()
			}()
		}()
		want.Mirror.Log = log
	}
	if tracker, err = v.ensure(ctx, name, want); err != nil || copying {
		return tracker, err
	}
	return v.awaitPrimed(ctx, tracker)
}

// awaitPrimed waits until the kernel has failed to copy the first region to the error device. Before that it
// takes that device for a good leg, which has nothing to flush, and would acknowledge a flush that the set has failed.
func (v *volume) awaitPrimed(ctx context.Context, tracker devmapper.Device) (_ devmapper.Device, err error) {
	for pause := time.Millisecond; err == nil && !tracker.Failed[1]; pause = min(2*pause, 100*time.Millisecond) {
		if tracker.Failed[0] {
			return tracker, fmt.Errorf("%s: the first region cannot be read", tracker.Name)
		}
		select {
		case <-ctx.Done():
			return tracker, fmt.Errorf("%s: the first region is not read yet: %w", tracker.Name, ctx.Err())
		case <-time.After(pause):
		}
		tracker, err = v.device(tracker.Name)
	}
	return tracker, err
}
