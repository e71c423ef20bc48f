package zfs

import (
	"context"
	"errors"
	"fmt"
	"path"
	"strconv"
)

// Create makes sure that the volume exists, and returns it. One that exists already
// stays as it is, whatever its size. ErrForeign: the name is taken by another one.
// ErrKeyMissing, ErrKeyRefused: it is to be encrypted, and nothing was made.
func (m *Manager) Create(ctx context.Context, p Pool, s Spec) (Volume, error) {
	v, err := onPool(ctx, m, p, func(ctx context.Context) (Volume, error) { return m.create(ctx, p, s) })
	if err != nil {
		return Volume{}, fmt.Errorf("create %s on pool %s: %w", s, p, err)
	}
	return v, nil
}

func (m *Manager) create(ctx context.Context, p Pool, s Spec) (Volume, error) {
	v, err := m.find(ctx, p, s)
	if !errors.Is(err, ErrNotFound) {
		return v, err
	}
	if err := m.admitNew(ctx, p, s); err != nil {
		return Volume{}, err
	}
	size := strconv.FormatInt(s.SizeBytes, 10)
	var args []string
	switch {
	case s.Filesystem && s.Thin:
		args = []string{"create", "-u", "-o", "refquota=" + size}
	case s.Filesystem:
		args = []string{"create", "-u", "-o", "refquota=" + size, "-o", "refreservation=" + size}
	case s.Thin:
		args = []string{"create", "-s", "-V", size}
	default:
		args = []string{"create", "-V", size}
	}
	args = append(args, s.options()...)
	if s.BlockSize != 0 {
		args = append(args, "-o", "volblocksize="+strconv.FormatInt(int64(s.BlockSize), 10))
	}
	var key []byte
	if s.Key != nil {
		if key, err = s.Key.read(ctx); err != nil {
			return Volume{}, err
		}
		args = append(args, "-o", "encryption=aes-256-gcm", "-o", "keyformat=raw", "-o", "keylocation=prompt")
	}
	args = append(args, "--", s.On(p))
	if _, err = m.feed(ctx, key, "zfs", args...); errors.Is(err, ErrNoParent) {
		for _, parent := range []string{p.Name + root, path.Dir(s.On(p))} {
			if err := m.parent(ctx, parent); err != nil {
				return Volume{}, err
			}
		}
		_, err = m.feed(ctx, key, "zfs", args...)
	}
	if err != nil {
		return Volume{}, err
	}
	return m.sized(ctx, p, s)
}

// options are the properties of a volume, whether it begins empty or as a clone. Nothing
// of this node shall look for partitions in a zvol, and ZFS shall not mount a filesystem.
func (s Spec) options() []string {
	hidden := "volmode=dev"
	if s.Filesystem {
		hidden = "canmount=noauto"
	}
	args := []string{"-o", UIDProperty + "=" + s.UID, "-o", hidden}
	if s.Label != "" {
		args = append(args, "-o", labelProperty+"="+s.Label)
	}
	if s.Thin {
		args = append(args, "-o", thinProperty+"=on")
	}
	if s.Compression != "" {
		args = append(args, "-o", "compression="+s.Compression)
	}
	if s.RecordSize != 0 {
		args = append(args, "-o", "recordsize="+strconv.Itoa(int(s.RecordSize)))
	}
	return args
}

// sized reads back that the volume is as large as the spec asks.
func (m *Manager) sized(ctx context.Context, p Pool, s Spec) (Volume, error) {
	v, err := m.find(ctx, p, s)
	if err == nil && v.SizeBytes < s.SizeBytes {
		err = fmt.Errorf("%s has %d bytes after it was given %d", v.Dataset, v.SizeBytes, s.SizeBytes)
	}
	return v, err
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

// parent makes sure that a dataset exists which holds others. It is never mounted.
func (m *Manager) parent(ctx context.Context, name string) error {
	_, err := m.run(ctx, "zfs", "create", "-u", "-o", "canmount=off", "-o", "mountpoint=none", "--", name)
	if errors.Is(err, ErrExists) {
		return nil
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
		if err := m.admit(ctx, p, v.share(p, v.promised(s.SizeBytes)-v.promised(v.SizeBytes)), v.Thin); err != nil {
			return Volume{}, err
		}
		if err := m.enlarge(ctx, v, s.SizeBytes); err != nil {
			return Volume{}, err
		}
		return m.sized(ctx, p, s)
	})
	if err != nil {
		return Volume{}, fmt.Errorf("expand %s on pool %s: %w", s, p, err)
	}
	return v, nil
}

// Destroy makes sure that the volume does not exist, and reads back that it is gone.
// guid is its recorded GUID, or "" when none was recorded. A volume of that name with
// another GUID and another owner is not this one, and stays. ErrBusy: something has
// it open. DependantsError: it has snapshots that no clone can take over. ErrForeign:
// GUID and owner contradict each other, which an administrator has to settle.
func (m *Manager) Destroy(ctx context.Context, p Pool, s Spec, guid string) error {
	_, err := onPool(ctx, m, p, func(ctx context.Context) (struct{}, error) { return struct{}{}, m.destroy(ctx, p, s, guid) })
	if err != nil {
		return fmt.Errorf("destroy %s on pool %s: %w", s, p, err)
	}
	return nil
}

func (m *Manager) destroy(ctx context.Context, p Pool, s Spec, guid string) error {
	switch v, err := m.find(ctx, p, s); {
	case errors.Is(err, ErrNotFound):
		return nil
	case errors.Is(err, ErrForeign) && v.GUID != guid:
		return nil
	case err != nil:
		return err
	case guid != "" && v.GUID != guid:
		return otherGUID(v.Dataset, v.GUID, guid)
	}
	if err := m.disinherit(ctx, p, s.On(p)); err != nil {
		return err
	}
	if _, err := m.run(ctx, "zfs", "destroy", "--", s.On(p)); err != nil {
		return err
	}
	switch _, err := m.find(ctx, p, s); {
	case errors.Is(err, ErrNotFound):
		return nil
	case err != nil:
		return fmt.Errorf("read back: %w", err)
	}
	return fmt.Errorf("%s is still there after it was destroyed", s.On(p))
}

// Device returns the block device of the zvol; it awaits the link that udev makes
// for it.
func (m *Manager) Device(ctx context.Context, v Volume) (Device, error) {
	var last error
	for range linkSteps {
		d, err := locked(ctx, m.opens, v.Dataset, func(ctx context.Context) (Device, error) { return m.devices.Lookup(ctx, v.Dataset) })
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
