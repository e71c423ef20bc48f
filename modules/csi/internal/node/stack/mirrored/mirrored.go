// Package mirrored is the link of a replicated volume. Its device takes the place of a namespace for the layers above.
package mirrored

import (
	"context"
	"errors"
	"fmt"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/step"
)

// Mirrors keep the devices; mirror.Mirrors is one.
type Mirrors interface {
	Observe(handle.Handle) (mirror.View, error)
	Up(ctx context.Context, h handle.Handle, holder string, params initiator.Params) error
	Repair(context.Context, handle.Handle) (failure string, err error)
	Close(context.Context, handle.Handle) error
	Down(context.Context, handle.Handle) error
	Release(h handle.Handle, shown func(node string) bool) error
	Front(h handle.Handle, holder string) string
}

// Layer is the mirror of one volume.
type Layer struct {
	layer.Volume
	Mirrors Mirrors
	Front   link.Front
	// Holder is the ID by which this node holds the volume. It is empty without a staging record.
	Holder string
	Params initiator.Params
	Log    logr.Logger
}

var _ layer.Link = Layer{}

// Observe implements layer.Layer.
func (m Layer) Observe(st *layer.State) error {
	if err := m.observeMirror(st); err != nil {
		return err
	}
	return m.Front.Observe(st)
}

func (m Layer) observeMirror(st *layer.State) error {
	view, err := m.Mirrors.Observe(m.Handle())
	if top := view.Gate; top.Name != "" {
		st.Namespace = st.Over(top)
		st.Device, st.Blocks = st.Namespace, []initiator.Block{{Name: top.Node(), Number: top.Number}}
	}
	switch {
	case view.Away != nil:
		st.SetAway("NoLivePath", layer.Errorf(layer.ErrAway, "%v", view.Away))
	case view.Degraded:
		st.Find(false, "ReplicaMissing", "a replica of the volume is not current")
	}
	st.FailsFast = view.FailsFast
	if view.Ended {
		st.Fail("it was disconnected")
	}
	return err
}

// Up implements layer.Layer.
func (m Layer) Up(ctx context.Context, st *layer.State) (err error) {
	ctx, end := step.Begin(ctx, "assemble the mirror")
	defer func() { end(err) }()
	switch err := m.Mirrors.Up(ctx, m.Handle(), m.Holder, m.Params); {
	case errors.Is(err, mirror.ErrNotHolder):
		return layer.Errorf(layer.ErrConflict, "%v", err)
	case err != nil:
		// Whatever one replica has answered, kubelet must call again or unstage.
		return layer.Errorf(layer.ErrAway, "volume %s: %v", m.ID, err)
	}
	return m.refresh(st)
}

// refresh is Observe for a stack that needs its device.
func (m Layer) refresh(st *layer.State) error {
	st.Away = nil
	if err := m.observeMirror(st); err != nil {
		return err
	}
	if st.Away == nil && st.Queue.Name != "" && !st.Namespace.Is(st.Queue.Number) {
		// The I/O of a front must never reach a later mirror, which may lack writes that it has acknowledged.
		return layer.Errorf(layer.ErrAway, "%s does not lead to the mirror of volume %s", st.Queue.Node(), m.ID)
	}
	return st.Away
}

// Expand implements layer.Layer.
func (m Layer) Expand(ctx context.Context, st *layer.State, atLeast int64) error {
	if _, err := m.Mirrors.Repair(ctx, m.Handle()); err != nil {
		return layer.Errorf(layer.ErrAway, "volume %s: %v", m.ID, err)
	}
	if err := m.refresh(st); err != nil {
		return err
	}
	if size := st.Device.Size; size < atLeast || st.Encrypted && size-luks.HeaderSize < atLeast {
		return fmt.Errorf("%w: %s has %d bytes, want at least %d", initiator.ErrTooSmall, st.Device.Path, size, atLeast)
	}
	return nil
}

// Down implements layer.Layer.
func (m Layer) Down(ctx context.Context) error {
	if err := m.Mirrors.Down(ctx, m.Handle()); err != nil {
		return err
	}
	return m.Front.Down(ctx)
}

// Holding has nothing to hold: the device of a mirror stays until it is released.
func (Layer) Holding(_ context.Context, _ initiator.Device, do func() error) error { return do() }

// Release implements layer.Link.
func (m Layer) Release(shown layer.Shown) error {
	if err := m.Front.Release(shown); err != nil {
		return err
	}
	return m.Mirrors.Release(m.Handle(), shown)
}

// Repair returns why the mirror cannot work again, or "". Storage that stays away is no error.
func (m Layer) Repair(ctx context.Context) (failure string, err error) {
	if failure, err = m.Mirrors.Repair(ctx, m.Handle()); err != nil {
		m.Log.Error(err, "a mirror is not repaired yet", "volume", m.ID)
	}
	st := &layer.State{}
	if err := m.Front.Observe(st); err != nil || st.Queue.Name == "" || m.Holder == "" || m.Mirrors.Front(m.Handle(), m.Holder) == st.Queue.Name {
		return failure, err
	}
	return failure, m.Front.Down(ctx) // it has lost its mirror, so its I/O would wait for ever
}

// Close spares the next holder a rebuild, if it can.
func (m Layer) Close(ctx context.Context) {
	if err := m.Mirrors.Close(ctx, m.Handle()); err != nil {
		m.Log.Info("a replicated volume is not stopped in order, so its replicas are compared at its next start", "volume", m.ID, "reason", err.Error())
	}
}
