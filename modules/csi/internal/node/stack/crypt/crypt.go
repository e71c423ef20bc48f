// Package crypt is the layer of LUKS.
package crypt

import (
	"context"
	"fmt"
	"slices"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// Prober finds what a device holds; filesystem.Host is one.
type Prober interface {
	Probe(ctx context.Context, device string) (filesystem.Content, error)
}

// Layer is the LUKS mapping of an encrypted volume. For any other it passes the device below on.
type Layer struct {
	layer.Volume
	// Request is zero outside of a stage and a publish.
	Request  layer.Request
	LUKS     *luks.Volumes
	Prober   Prober
	Recorder formatonce.Recorder
	Link     layer.Holder
	// Job runs work that may outlive its call, or joins the volume's work that is running.
	Job func(context.Context, func(context.Context) error) error
	Log logr.Logger
}

var _ layer.Layer = Layer{}

// over finds the usable mapping of a device.
func (c Layer) over(below initiator.Device) (luks.Mapping, bool, error) {
	all, err := c.LUKS.List(c.UID)
	if i := slices.IndexFunc(all, func(m luks.Mapping) bool { return m.Usable() && below.Is(m.Backing) }); i >= 0 {
		return all[i], true, nil
	}
	return luks.Mapping{}, false, err
}

func (c Layer) volume(below initiator.Device) luks.Volume {
	return luks.Volume{Owner: c.UID, Device: below.Path, Number: below.Number, Size: below.Size, ReadOnly: c.Request.ReadOnly}
}

func plainText(m luks.Mapping, below initiator.Device) initiator.Device {
	return initiator.Device{Identity: below.Identity, Name: m.Name(), Path: m.Path, Number: m.Number, Size: m.Size}
}

// Observe implements layer.Layer.
func (c Layer) Observe(st *layer.State) error {
	all, err := c.LUKS.List(c.UID)
	for _, m := range all {
		if !m.Usable() || !st.Has(m.Backing) {
			continue
		}
		st.Encrypted, st.Blocks = true, append(st.Blocks, initiator.Block{Name: m.Name(), Number: m.Number})
		if st.Away == nil && st.Device.Is(m.Backing) {
			st.Device = plainText(m, st.Device)
		}
	}
	return err
}

// Up implements layer.Layer.
func (c Layer) Up(ctx context.Context, st *layer.State) error {
	if !c.Request.Publish.Encrypted {
		return nil
	}
	v := c.volume(st.Device)
	m, open, err := c.over(st.Device)
	if err == nil && !open {
		m, err = c.unlock(ctx, v)
	}
	if err != nil {
		return err
	}
	m, err = c.LUKS.Fit(ctx, v, m)
	st.Device, st.Encrypted = plainText(m, st.Device), true
	return err
}

func (c Layer) unlock(ctx context.Context, v luks.Volume) (luks.Mapping, error) {
	if c.Request.Passphrases.IsZero() {
		return c.reopen(ctx, v)
	}
	if err := c.ensureHeader(ctx, v); err != nil {
		return luks.Mapping{}, err
	}
	m, changed, err := c.LUKS.Unlock(ctx, v, c.Request.Passphrases)
	if changed {
		c.Log.Info("the passphrase was changed", "volume", c.ID)
	}
	return m, err
}

// reopen takes the key from the mapping of the stack that is being replaced. kubelet passes the
// node-stage Secret to no publish.
func (c Layer) reopen(ctx context.Context, v luks.Volume) (luks.Mapping, error) {
	all, err := c.LUKS.List(c.UID)
	if err != nil {
		return luks.Mapping{}, err
	}
	if i := slices.IndexFunc(all, luks.Mapping.Usable); i >= 0 {
		return c.LUKS.Reopen(ctx, v, all[i])
	}
	return luks.Mapping{}, fmt.Errorf("%w: it has to be unlocked again, and only a stage gets its Secret; "+
		"stop its pods on this node, so that kubelet stages it again", luks.ErrPassphrase)
}

// ensureHeader writes a header only to a device on which nothing was ever stored, whatever the passphrase.
func (c Layer) ensureHeader(ctx context.Context, v luks.Volume) error {
	r := c.Request
	content, err := c.Prober.Probe(ctx, v.Device)
	if err != nil {
		return err
	}
	if !content.Blank {
		unfinished, err := c.LUKS.Unfinished(ctx, v)
		if err != nil || !unfinished && content.LUKS {
			return err
		}
		if !unfinished {
			return fmt.Errorf("%w: the volume is encrypted, and %s holds %s", formatonce.ErrRefused, v.Device, content.Description)
		}
	}
	record := r.Publish.Recorded
	if !record.Finished() {
		if record, err = r.FormatRecord(ctx, c.Recorder); err != nil {
			return err
		}
	}
	switch {
	case record.Started():
		return fmt.Errorf("%w: filesystem %s %s is recorded, and %s has no LUKS header", formatonce.ErrRefused, record.Type, record.UUID, v.Device)
	case r.ReadOnly:
		return fmt.Errorf("%w: %s has no LUKS header, and the volume is read by many nodes", formatonce.ErrRefused, v.Device)
	}
	return c.LUKS.Format(ctx, v, r.Passphrases.Current, r.Block)
}

// Expand implements layer.Layer.
func (c Layer) Expand(ctx context.Context, st *layer.State, atLeast int64) error {
	below := st.Device
	m, encrypted, err := c.over(below)
	if !encrypted {
		return err
	}
	// Zeroing what a raw volume has gained may take longer than any call.
	namespace := st.Namespace
	err = c.Job(ctx, func(job context.Context) error {
		return c.Link.Holding(job, namespace, func() error {
			_, err := c.LUKS.Fit(job, c.volume(below), m)
			return err
		})
	})
	if err != nil {
		return err
	}
	now, _, err := c.over(below)
	st.Device = plainText(now, below)
	if err == nil && now.Size < atLeast {
		err = fmt.Errorf("%w: %s has %d bytes, want %d", initiator.ErrTooSmall, now.Path, now.Size, atLeast)
	}
	return err
}

// Down has nothing to do: a mapping fails with the device below it.
func (Layer) Down(context.Context) error { return nil }

// Release closes the mappings whose device has ended. With keepKey the last one stays for reopen.
func (c Layer) Release(ctx context.Context, st *layer.State, shown layer.Shown, keepKey bool) error {
	all, err := c.LUKS.List(c.UID)
	if err != nil {
		return err
	}
	keepKey = keepKey && !st.Encrypted
	for _, m := range all {
		switch {
		case st.Has(m.Backing), shown(m.Name()):
		case keepKey && m.Usable():
			keepKey = false
		default:
			if err := c.LUKS.Close(ctx, m); err != nil {
				return err
			}
		}
	}
	return nil
}
