// Package raw is the top layer of a raw block volume. Nothing is mounted at its staging path. Pods that may only
// read share a loop device, since the mode of a device node keeps no privileged pod from writing.
package raw

import (
	"context"
	"slices"
	"sync"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/loop"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// Loops are the read-only loop devices that pods get in place of a raw volume that they may
// not write; loop.Linux is one. The owner is the volume's UID.
type Loops interface {
	Attach(owner string, backing blockdev.Number) (loop.Device, error)
	List(owner string) ([]loop.Device, error)
	Refresh(d loop.Device) error
	Detach(d loop.Device) error
}

// Devices shows and flushes devices; filesystem.Host is one.
type Devices interface {
	MakeFile(path string) error
	BindDevice(ctx context.Context, device string, is func(blockdev.Number) bool, target string) error
	Flush(ctx context.Context, device string) error
}

// Node is what the raw volumes of one node share.
type Node struct {
	Devices Devices
	Loops   Loops
	Log     logr.Logger
	// loopSizes has, by volume UID, the size that its loop devices were last given.
	loopSizes sync.Map
}

// Layer is one raw volume.
type Layer struct {
	*Node
	layer.Volume
	Link layer.Holder
}

var _ layer.Top = Layer{}

// Observe implements layer.Layer.
func (Layer) Observe(*layer.State) error { return nil }

// Up implements layer.Layer.
func (Layer) Up(context.Context, *layer.State) error { return nil }

// Down implements layer.Layer.
func (Layer) Down(context.Context) error { return nil }

// Publish implements layer.Top.
func (r Layer) Publish(ctx context.Context, st *layer.State, t layer.Target) error {
	device := st.Device
	return r.Link.Holding(ctx, st.Namespace, func() error {
		if err := r.Devices.MakeFile(t.Path); err != nil {
			return err
		}
		if !t.ReadOnly {
			return r.Devices.BindDevice(ctx, device.Path, device.Is, t.Path)
		}
		l, err := r.readOnlyDevice(device)
		if err != nil {
			return err
		}
		return r.Devices.BindDevice(ctx, l.Path, func(n blockdev.Number) bool { return n == l.Number }, t.Path)
	})
}

// loopsOver lists the volume's loop devices that read this device.
func (r Layer) loopsOver(device initiator.Device) ([]loop.Device, error) {
	all, err := r.Loops.List(r.UID)
	return slices.DeleteFunc(all, func(l loop.Device) bool { return !l.Reads(device.Is) }), err
}

func (r Layer) readOnlyDevice(device initiator.Device) (loop.Device, error) {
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

// Expand implements layer.Layer.
func (r Layer) Expand(_ context.Context, st *layer.State, _ int64) error {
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

// Flush implements layer.Top.
func (r Layer) Flush(ctx context.Context, st *layer.State) error {
	return layer.FlushDevice(ctx, r.Link, r.Log.WithValues("volume", r.ID), st, func(ctx context.Context) error { return r.Devices.Flush(ctx, st.Device.Path) })
}

// Release detaches the loop devices that no pod has.
func (r Layer) Release(shown layer.Shown) error {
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
