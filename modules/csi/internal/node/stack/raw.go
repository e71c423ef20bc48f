package stack

import (
	"context"
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/loop"
)

// raw is the top of a raw block volume. Nothing is mounted at its staging path. Pods that may only
// read share a loop device, since the mode of a device node keeps no privileged pod from writing.
type raw struct{ *Stack }

func (raw) observe(*State) error             { return nil }
func (raw) up(context.Context, *State) error { return nil }
func (raw) down(context.Context) error       { return nil }

func (r raw) publish(ctx context.Context, st *State, t Target) error {
	device := st.Device
	return r.holding(ctx, st.namespace, func() error {
		if err := r.Filesystems.MakeFile(t.Path); err != nil {
			return err
		}
		if !t.ReadOnly {
			return r.Filesystems.BindDevice(ctx, device.Path, device.Is, t.Path)
		}
		l, err := r.readOnlyDevice(device)
		if err != nil {
			return err
		}
		return r.Filesystems.BindDevice(ctx, l.Path, func(n blockdev.Number) bool { return n == l.Number }, t.Path)
	})
}

// loopsOver lists the volume's loop devices that read this device.
func (s *Stack) loopsOver(device initiator.Device) ([]loop.Device, error) {
	all, err := s.Loops.List(s.UID)
	return slices.DeleteFunc(all, func(l loop.Device) bool { return l.Detaching || !device.Is(l.Backing) }), err
}

func (r raw) readOnlyDevice(device initiator.Device) (loop.Device, error) {
	found, err := r.loopsOver(device)
	switch {
	case err != nil:
		return loop.Device{}, err
	case len(found) > 0:
		// Its cache may be older than what a writer beside it has written.
		return found[0], r.Loops.Refresh(found[0])
	}
	return r.Loops.Attach(r.UID, device.Number)
}

func (r raw) expand(_ context.Context, st *State, _ int64) error {
	if last, _ := r.loopSizes.Load(r.UID); last == st.Device.Size {
		return nil
	}
	found, err := r.loopsOver(st.Device)
	if err != nil {
		return err
	}
	for _, l := range found {
		if err := r.Loops.Refresh(l); err != nil {
			return err
		}
	}
	r.loopSizes.Store(r.UID, st.Device.Size)
	return nil
}

func (r raw) flush(ctx context.Context, st *State) error {
	return r.flushDevice(ctx, st, func(ctx context.Context) error { return r.Filesystems.Flush(ctx, st.Device.Path) })
}

// release detaches the loop devices that no pod has.
func (r raw) release(shown func(node string) bool) error {
	r.loopSizes.Delete(r.UID)
	all, err := r.Loops.List(r.UID)
	if err != nil {
		return err
	}
	for _, l := range all {
		if !l.Detaching && !shown(l.Name()) {
			if err := r.Loops.Detach(l); err != nil {
				return err
			}
		}
	}
	return nil
}
