package mirror

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// Close ends the I/O of a volume that no pod uses, and records that its current replicas are equal. Down
// must follow. Without that record the next holder goes on with one replica, and rebuilds the others.
func (m *Mirrors) Close(ctx context.Context, h handle.Handle) error {
	return m.with(ctx, h, func(v *volume) error {
		view, err := m.Observe(h)
		if err != nil || view.Top.Name == "" || view.Away != nil {
			return errors.Join(err, view.Away)
		}
		ctx, cancel := context.WithTimeout(ctx, 2*v.Patience)
		defer cancel()
		if err := v.withDisk(ctx, view.Top.Path, Disk.Sync); err != nil {
			return err
		}
		if all, err := v.devicesOf(v.state.Load()); err != nil || all.contain(troubled) {
			return cmp.Or(err, errors.New("a replica has just failed a request"))
		}
		if err := v.ensure(ctx, view.Top.Name, dead(view.Top)); err != nil {
			return err
		}
		discarded := v.hasDiscarded(view.Top)
		return v.update(ctx, func(status *v1alpha1.VolumeMirrorStatus) {
			status.NoDiscards = status.NoDiscards && !discarded
			// No counter sees what an administrator repairs on a storage node.
			status.Open, status.Checkpoint = false, nil
		})
	})
}

func dead(d devmapper.Device) devmapper.Table {
	return devmapper.Table{Target: devmapper.Dead, Size: d.Size}
}

// Down fails all I/O of the volume for good, and disconnects it. Its top device stays until Release.
func (m *Mirrors) Down(ctx context.Context, h handle.Handle) error {
	return m.with(ctx, h, func(v *volume) error { return v.down(ctx) })
}

func (v *volume) down(ctx context.Context) error {
	v.settled, v.converged, v.heat.next = "", "", time.Time{}
	if err := v.stopJob(ctx); err != nil {
		return err
	}
	var legs []Leg
	if s := v.state.Load(); s != nil {
		legs = s.legs()
		// From here on nothing may be repaired.
		if err := v.change(func(s *state) { s.Members, s.Dropped, s.Joining, s.Unused = nil, nil, nil, legs }); err != nil {
			return err
		}
	}
	legs, watched := slices.Clone(legs), v.Objects.Watched(v.Handle)
	// Only a pod's node keeps its attachments until it has disconnected.
	fenced := func(leg Leg) bool {
		return watched == nil || !watched.Status.Holder.Published || !is(watched, leg, v1alpha1.ReplicaCurrent)
	}
	if err := forEach(legs, func(leg *Leg) error { return v.disconnect(ctx, *leg, fenced(*leg)) }); err != nil {
		return err
	}
	if err := v.endDevices(ctx, cmp.Or(v.state.Load(), &state{}), legs); err != nil {
		return err
	}
	return v.save(nil)
}

// endDevices fails the I/O that waits in the devices, from the bottom up, and removes all but the top ones.
func (v *volume) endDevices(ctx context.Context, s *state, legs []Leg) error {
	all, err := v.list(prefixOf(v.UID), s)
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, stuck)
	tops := slices.DeleteFunc(slices.Clone(all), func(d devmapper.Device) bool { return !isTop(d) || d.Target == devmapper.Dead })
	below := slices.DeleteFunc(all, isTop)
	// Each load may wait for I/O that only another one releases.
	ends := []func() error{func() error { return forEach(legs, func(leg *Leg) error { return v.Links.Remove(ctx, *leg) }) }}
	for _, d := range below {
		if d.Target == devmapper.Mirror && len(tops) > 0 {
			ends = append(ends, func() error { return v.replaceMirror(ctx, s, d, dead(d)) })
		}
	}
	if err := together(ends...); err != nil {
		return err
	}
	for _, d := range tops {
		if !d.Works() {
			below = append(below, d) // it never had a table
			continue
		}
		if d.Queueing {
			err = v.Mapper.SetQueueing(d.Name, false) // an earlier call may wait for what is queued
		}
		if err := errors.Join(err, v.ensure(ctx, d.Name, dead(d))); err != nil {
			return err
		}
	}
	return v.remove(ctx, below)
}

// Release removes the top devices that have ended, unless a pod still has their node.
func (m *Mirrors) Release(h handle.Handle, shown func(node string) bool) error {
	all, err := m.Mapper.List(prefixOf(h.UID))
	for _, d := range all {
		if isTop(d) && d.Target == devmapper.Dead && !shown(d.Node()) {
			err = errors.Join(err, m.Mapper.Remove(d.Name))
		}
	}
	return err
}
