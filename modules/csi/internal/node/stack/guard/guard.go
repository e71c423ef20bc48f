package guard

import (
	"context"
	"fmt"

	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/step"
)

// Layer is the guard of one volume. For a volume without a guard it passes the device below on.
type Layer struct {
	Host
	layer.Volume
	// Wanted is asked before a guard is created.
	Wanted func(*layer.State) (bool, error)
	// Job runs work that may outlive its call, or joins the volume's work that is running.
	Job func(context.Context, func(context.Context) error) error
}

var _ layer.Layer = Layer{}

// Observe implements layer.Layer.
func (l Layer) Observe(st *layer.State) error {
	guards, err := l.list(l.UID)
	for _, g := range guards {
		if !g.passesIO() || !st.Has(g.base.Backing) {
			continue
		}
		st.Guarded = true
		st.Blocks = append(st.Blocks, initiator.Block{Name: g.top.Node(), Number: g.top.Number})
		if st.Away == nil && st.Device.Is(g.base.Backing) {
			st.BelowGuard = st.Device
			st.Device = st.Over(g.top)
		}
	}
	return err
}

// Up implements layer.Layer.
func (l Layer) Up(ctx context.Context, st *layer.State) (err error) {
	if !st.Guarded {
		if wanted, err := l.Wanted(st); err != nil || !wanted {
			return err
		}
	}
	ctx, end := step.Begin(ctx, "guard the device")
	defer func() { end(err) }()
	below := st.Device
	g, err := l.over(l.UID, below)
	if err != nil {
		return err
	}
	top, err := l.create(ctx, g, below)
	if err != nil {
		return err
	}
	st.Guarded, st.BelowGuard = true, below
	st.Device = st.Over(top)
	return nil
}

// Expand implements layer.Layer.
func (l Layer) Expand(ctx context.Context, st *layer.State, _ int64) error {
	if !st.Guarded {
		return nil
	}
	below := st.Device
	// A new table waits for the I/O in flight, and so for as long as an outage lasts.
	err := l.Job(ctx, func(context.Context) error {
		g, err := l.over(l.UID, below)
		if err != nil || !g.passesIO() || g.top.Size == below.Size {
			return err
		}
		_, err = l.resize(g, below)
		return err
	})
	if err != nil {
		return err
	}
	top, err := l.Top(l.UID)
	if err != nil {
		return err
	}
	if top.Size < below.Size {
		return fmt.Errorf("%w: %s has %d bytes, and %s below it has %d", initiator.ErrTooSmall, top.Path, top.Size, below.Path, below.Size)
	}
	st.BelowGuard = below
	st.Device = st.Over(top)
	return nil
}

// Down implements layer.Layer.
func (l Layer) Down(ctx context.Context) error {
	guards, err := l.list(l.UID)
	if err != nil {
		return err
	}
	for _, g := range guards {
		if err := l.end(ctx, g); err != nil {
			return err
		}
	}
	return nil
}

// Release removes the devices that have ended.
func (l Layer) Release(shown layer.Shown) error {
	guards, err := l.list(l.UID)
	if err != nil {
		return err
	}
	for _, g := range guards {
		if !g.ended() || g.top.Name != "" && shown(g.top.Node()) {
			continue
		}
		if err := l.remove(g); err != nil {
			return err
		}
	}
	return nil
}
