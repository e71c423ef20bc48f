package stack

import (
	"context"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
)

// crypt is the LUKS mapping of an encrypted volume. For any other it passes the device below on.
type crypt struct{ *Stack }

// mappings lists the volume's, also those whose device has ended.
func (c crypt) mappings() ([]luks.Mapping, error) {
	all, err := c.luks.List()
	return slices.DeleteFunc(all, func(m luks.Mapping) bool { return m.Owner != c.UID }), err
}

// over finds the usable mapping of a device.
func (c crypt) over(below initiator.Device) (luks.Mapping, bool, error) {
	all, err := c.mappings()
	if i := slices.IndexFunc(all, func(m luks.Mapping) bool { return m.Usable() && below.Is(m.Backing) }); i >= 0 {
		return all[i], true, nil
	}
	return luks.Mapping{}, false, err
}

func (c crypt) volume(below initiator.Device) luks.Volume {
	return luks.Volume{Owner: c.UID, Device: below.Path, Number: below.Number, Size: below.Size, ReadOnly: c.request.ReadOnly}
}

func plainText(m luks.Mapping, below initiator.Device) initiator.Device {
	return initiator.Device{Identity: below.Identity, Name: m.Name(), Path: m.Path, Number: m.Number, Size: m.Size}
}

func (c crypt) observe(st *State) error {
	all, err := c.mappings()
	for _, m := range all {
		if !m.Usable() || !st.has(m.Backing) {
			continue
		}
		st.encrypted, st.blocks = true, append(st.blocks, initiator.Block{Name: m.Name(), Number: m.Number})
		if st.Away == nil && st.Device.Is(m.Backing) {
			st.Device = plainText(m, st.Device)
		}
	}
	return err
}

func (c crypt) up(ctx context.Context, st *State) error {
	if !c.request.Publish.Encrypted {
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
	m, err = c.luks.Fit(ctx, v, m)
	st.Device, st.encrypted = plainText(m, st.Device), true
	return err
}

func (c crypt) unlock(ctx context.Context, v luks.Volume) (luks.Mapping, error) {
	if c.request.Passphrases.IsZero() {
		return c.reopen(ctx, v)
	}
	if err := c.ensureHeader(ctx, v); err != nil {
		return luks.Mapping{}, err
	}
	m, changed, err := c.luks.Unlock(ctx, v, c.request.Passphrases)
	if changed {
		c.Log.Info("the passphrase was changed", "volume", c.ID)
	}
	return m, err
}

// reopen takes the key from the mapping of the stack that is being replaced. kubelet passes the
// node-stage Secret to no publish.
func (c crypt) reopen(ctx context.Context, v luks.Volume) (luks.Mapping, error) {
	all, err := c.mappings()
	if err != nil {
		return luks.Mapping{}, err
	}
	if i := slices.IndexFunc(all, luks.Mapping.Usable); i >= 0 {
		return c.luks.Reopen(ctx, v, all[i])
	}
	return luks.Mapping{}, fmt.Errorf("%w: it has to be unlocked again, and only a stage gets its Secret; "+
		"stop its pods on this node, so that kubelet stages it again", luks.ErrPassphrase)
}

// ensureHeader writes a header only to a device on which nothing was ever stored, whatever the passphrase.
func (c crypt) ensureHeader(ctx context.Context, v luks.Volume) error {
	r := c.request
	content, err := c.Filesystems.Probe(ctx, v.Device)
	if err != nil {
		return err
	}
	if !content.Blank {
		unfinished, err := c.luks.Unfinished(ctx, v)
		if err != nil || !unfinished && content.LUKS {
			return err
		}
		if !unfinished {
			return fmt.Errorf("%w: the volume is encrypted, and %s holds %s", formatonce.ErrRefused, v.Device, content.Description)
		}
	}
	record := r.Publish.Recorded
	if !record.Finished() {
		if record, err = c.formatRecord(ctx); err != nil {
			return err
		}
	}
	switch {
	case record.Started():
		return fmt.Errorf("%w: filesystem %s %s is recorded, and %s has no LUKS header", formatonce.ErrRefused, record.Type, record.UUID, v.Device)
	case r.ReadOnly:
		return fmt.Errorf("%w: %s has no LUKS header, and the volume is read by many nodes", formatonce.ErrRefused, v.Device)
	}
	return c.luks.Format(ctx, v, r.Passphrases.Current, r.Block)
}

func (s *Stack) formatRecord(ctx context.Context) (formatonce.Record, error) {
	record, err := s.Recorder.Load(ctx, s.attachment)
	if err != nil {
		err = fmt.Errorf("%w: load it from attachment %s/%s: %w", formatonce.ErrRecord, s.attachment.Namespace, s.attachment.Name, err)
	}
	return record, err
}

func (c crypt) expand(ctx context.Context, st *State, atLeast int64) error {
	below := st.Device
	m, encrypted, err := c.over(below)
	if !encrypted {
		return err
	}
	// Zeroing what a raw volume has gained may take longer than any call.
	namespace := st.namespace
	err = c.jobs.Join(ctx, c.job(), func(job context.Context) error {
		return c.holding(job, namespace, func() error {
			_, err := c.luks.Fit(job, c.volume(below), m)
			return err
		})
	})
	if err != nil {
		return err
	}
	now, _, err := c.over(below)
	if st.Device = plainText(now, below); err == nil && now.Size < atLeast {
		err = fmt.Errorf("%w: %s has %d bytes, want %d", initiator.ErrTooSmall, now.Path, now.Size, atLeast)
	}
	return err
}

// down has nothing to do: a mapping fails with the device below it.
func (crypt) down(context.Context) error { return nil }

// release closes the mappings whose device has ended. With keepKey the last one stays for reopen.
func (c crypt) release(ctx context.Context, st *State, shown func(node string) bool, keepKey bool) error {
	all, err := c.mappings()
	if err != nil {
		return err
	}
	keepKey = keepKey && !st.encrypted
	for _, m := range all {
		switch {
		case st.has(m.Backing), shown(m.Name()):
		case keepKey && m.Usable():
			keepKey = false
		default:
			if err := c.luks.Close(ctx, m); err != nil {
				return err
			}
		}
	}
	return nil
}
