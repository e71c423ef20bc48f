package zfs

import (
	"context"
	"fmt"

	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Modify makes sure that the volume has the compression of the spec, and returns it as
// it was read back. What was written before stays as it is. ErrRefused: ZFS does not
// take the value.
func (m *Manager) Modify(ctx context.Context, p Pool, s Spec) (Volume, error) {
	v, err := onPool(ctx, m, p, func(ctx context.Context) (Volume, error) {
		v, err := m.find(ctx, p, s)
		if err != nil || SameCompression(v.Compression, s.Compression) {
			return v, err
		}
		if _, err := m.run(ctx, "zfs", "set", "compression="+s.Compression, v.Dataset); err != nil {
			return Volume{}, err
		}
		if v, err = m.find(ctx, p, s); err == nil && !SameCompression(v.Compression, s.Compression) {
			err = fmt.Errorf("%s has compression %s after it was set to %s", v.Dataset, v.Compression, s.Compression)
		}
		return v, err
	})
	if err != nil {
		return Volume{}, fmt.Errorf("modify %s on pool %s: %w", s, p, err)
	}
	return v, nil
}

// Relabel implements storage.Labeler.
func (d *Driver) Relabel(ctx context.Context, v v1alpha1.Slice) (string, error) {
	t, err := d.locate(ctx, v, false)
	if err != nil {
		return "", err
	}
	return onPool(ctx, d.ZFS, t.pool, func(ctx context.Context) (string, error) {
		found, err := d.ZFS.find(ctx, t.pool, t.spec)
		if err := t.checkRecorded(found, err); err != nil {
			return "", err
		}
		label := medium.Relabel(found.Label, v)
		if label != found.Label {
			_, err = d.ZFS.run(ctx, "zfs", "set", labelProperty+"="+label, found.Dataset)
		}
		return label, err
	})
}

// defaultLevels are the levels that ZFS takes for those words without one, and may
// print as them (module/zcommon/zfs_prop.c).
var defaultLevels = map[string]string{"gzip-6": "gzip", "zstd-3": "zstd", "zstd-fast-1": "zstd-fast"}

// SameCompression reports whether two values of the property mean the same; "" means
// whatever the other one says.
func SameCompression(a, b string) bool {
	plain := func(v string) string {
		if word, ok := defaultLevels[v]; ok {
			return word
		}
		return v
	}
	return a == "" || b == "" || plain(a) == plain(b)
}
