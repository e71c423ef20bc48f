package zfs

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
)

// sized passes on a volume that was read back, if it has at least this size in bytes.
func sized(v Volume, size int64) (Volume, error) {
	if v.SizeBytes < size {
		return v, fmt.Errorf("%s has %d bytes after it was given %d", v.Dataset, v.SizeBytes, size)
	}
	return v, nil
}

// enlarge gives a volume that size in bytes, unless it has it.
func (m *Manager) enlarge(ctx context.Context, v Volume, size int64) error {
	set := func(property string, bytes int64) error {
		_, err := m.run(ctx, "zfs", "set", property+"="+strconv.FormatInt(bytes, 10), v.Dataset)
		return err
	}
	switch {
	case v.SizeBytes >= size:
		return nil
	case !v.Filesystem:
		return set("volsize", size)
	case v.Thin:
		return set("refquota", size)
	}
	// ZFS takes no reservation above the quota. A quota without its reservation would let
	// the filesystem take what is promised to others.
	if err := set("refquota", size); err != nil {
		return err
	}
	err := set("refreservation", size)
	if err != nil && v.SizeBytes > 0 {
		return errors.Join(err, set("refquota", v.SizeBytes))
	}
	return err
}

// Grow makes the volume at least as large as the spec asks, while it is in use, and
// returns it as it was read back. It is never made smaller.
func (m *Manager) Grow(ctx context.Context, p Pool, s Spec) (Volume, error) {
	v, err := onPool(ctx, m, p, func(ctx context.Context) (Volume, error) {
		v, err := m.find(ctx, p, s)
		if err != nil || v.SizeBytes >= s.SizeBytes {
			return v, err
		}
		if err := m.budget().admit(ctx, p, v.share(p, v.promised(s.SizeBytes)-v.promised(v.SizeBytes)), v.Thin); err != nil {
			return Volume{}, err
		}
		if err := m.enlarge(ctx, v, s.SizeBytes); err != nil {
			return Volume{}, err
		}
		if v, err = m.find(ctx, p, s); err != nil {
			return Volume{}, err
		}
		return sized(v, s.SizeBytes)
	})
	if err != nil {
		return Volume{}, fmt.Errorf("expand %s on pool %s: %w", s, p, err)
	}
	return v, nil
}

// Device returns the block device of the zvol; it awaits the link that udev makes
// for it.
func (m *Manager) Device(ctx context.Context, v Volume) (Device, error) {
	var last error
	for range linkSteps {
		d, err := lock.With(ctx, m.opens, v.Dataset, func(ctx context.Context) (Device, error) { return m.devices.Lookup(ctx, v.Dataset) })
		if err == nil || !errors.Is(err, ErrNoDevice) {
			return d, err
		}
		last = err
		if err := m.wait(ctx, linkStep); err != nil {
			return Device{}, fmt.Errorf("wait for the device of %s: %w (%w)", v.Dataset, err, last)
		}
	}
	return Device{}, last
}
