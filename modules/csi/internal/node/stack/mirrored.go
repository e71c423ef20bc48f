package stack

import (
	"context"
	"errors"
	"fmt"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/step"
)

// mirrored is the link of a replicated volume. Its device takes the place of a namespace for the layers above.
type mirrored struct{ *Stack }

func (v Volume) handle() handle.Handle {
	h, _ := handle.Parse(v.ID)
	return h
}

// CreatedAsMirror reports whether the volume has had a VolumeMirror from the start. Any other may get one later.
func (v Volume) CreatedAsMirror() bool { return v.handle().Kind == handle.VolumeMirror }

func (m mirrored) observe(st *State) error {
	view, err := m.mirrors.Observe(m.handle())
	if top := view.Top; top.Name != "" {
		st.namespace = st.over(top)
		st.Device, st.blocks = st.namespace, []initiator.Block{{Name: top.Node(), Number: top.Number}}
	}
	switch {
	case view.Away != nil:
		st.away("NoLivePath", errorf(ErrAway, "%v", view.Away))
	case view.Degraded:
		st.find(false, "ReplicaMissing", "a replica of the volume is not current")
	}
	if view.Ended {
		st.fail("it was disconnected")
	}
	return err
}

func (m mirrored) up(ctx context.Context, st *State) (err error) {
	ctx, end := step.Begin(ctx, "assemble the mirror")
	defer func() { end(err) }()
	switch err := m.mirrors.Up(ctx, m.handle(), m.record.AttachmentID, m.record.Params); {
	case errors.Is(err, mirror.ErrNotHolder):
		return errorf(ErrConflict, "%v", err)
	case err != nil:
		// Whatever one replica has answered, kubelet must call again or unstage.
		return errorf(ErrAway, "volume %s: %v", m.ID, err)
	}
	return m.refresh(st)
}

// refresh is observe for a stack that needs its device.
func (m mirrored) refresh(st *State) error {
	st.Away = nil
	if err := m.observe(st); err != nil {
		return err
	}
	return st.Away
}

func (m mirrored) expand(ctx context.Context, st *State, atLeast int64) error {
	if _, err := m.mirrors.Repair(ctx, m.handle()); err != nil {
		return errorf(ErrAway, "volume %s: %v", m.ID, err)
	}
	if err := m.refresh(st); err != nil {
		return err
	}
	if size := st.Device.Size; size < atLeast || st.encrypted && size-luks.HeaderSize < atLeast {
		return fmt.Errorf("%w: %s has %d bytes, want at least %d", initiator.ErrTooSmall, st.Device.Path, size, atLeast)
	}
	return nil
}

func (m mirrored) down(ctx context.Context) error { return m.mirrors.Down(ctx, m.handle()) }

// repair leaves storage that stays away to the State.
func (m mirrored) repair(ctx context.Context) (*State, error) {
	failure, err := m.mirrors.Repair(ctx, m.handle())
	if err != nil {
		m.Log.Error(err, "a mirror is not repaired yet", "volume", m.ID)
	}
	st, err := m.Observe()
	if err == nil && st.queue.Name != "" {
		st, err = front{queue(m)}.repair(ctx, st)
	}
	if err == nil && failure != "" {
		st.Failure = failure
	}
	return st, err
}

// close spares the next holder a rebuild, if it can.
func (m mirrored) close(ctx context.Context) {
	if err := m.mirrors.Close(ctx, m.handle()); err != nil {
		m.Log.Info("a replicated volume is not stopped in order, so its replicas are compared at its next start", "volume", m.ID, "reason", err.Error())
	}
}
