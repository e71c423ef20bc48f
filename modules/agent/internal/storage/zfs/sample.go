package zfs

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
)

// Sample is one read of a pool.
type Sample struct {
	// FreeBytes is what ZFS has available for volumes, quotas considered; see Space.
	FreeBytes int64
	// Volumes are those that DISTORT made.
	Volumes []Volume
	// Others are the datasets below DISTORT's that are not.
	Others []string
}

// Sample reads all of DISTORT's datasets at once, and how much space is left. Changes go on meanwhile.
func (m *Manager) Sample(ctx context.Context, p Pool) (Sample, error) {
	s, err := lock.With(ctx, m.audits, p.GUID, func(ctx context.Context) (Sample, error) {
		unchanged := m.watch(p)
		s, err := m.read(ctx, p)
		// ZFS shows a new dataset before it has its properties.
		doubtful := err != nil || slices.ContainsFunc(s.Others, p.holds)
		if !unchanged(func() { m.noteThin(p, s, err) }) && doubtful {
			return onPool(ctx, m, p, func(ctx context.Context) (Sample, error) { return m.sample(ctx, p) })
		}
		return s, err
	})
	if err != nil {
		return Sample{}, fmt.Errorf("sample pool %s: %w", p, err)
	}
	return s, nil
}

// sample is for the holder of the pool's lock.
func (m *Manager) sample(ctx context.Context, p Pool) (Sample, error) {
	s, err := m.read(ctx, p)
	m.noteThin(p, s, err)
	return s, err
}

func (m *Manager) noteThin(p Pool, s Sample, err error) {
	if err != nil || slices.ContainsFunc(s.Volumes, func(v Volume) bool { return v.Thin }) {
		m.reservedOnly.Delete(p.GUID)
	} else {
		m.reservedOnly.Store(p.GUID, true)
	}
}

func (m *Manager) read(ctx context.Context, p Pool) (Sample, error) {
	all, err := m.get(ctx, "-r", "-t", "filesystem,volume", properties, "--", p.Name+root)
	if failed, ok := errors.AsType[*failedError](err); ok && errors.Is(err, ErrNotFound) && len(failed.lines) == 0 {
		// Nothing was ever made on this pool.
		all, err = m.get(ctx, properties, "--", p.Name)
	}
	if err != nil {
		return Sample{}, err
	}
	var s Sample
	for _, d := range all {
		switch name := d.name; {
		case name == p.Name, name == p.Name+root, name == p.Name+blocks:
			// The last of them is the closest to what new volumes are made in.
			if s.FreeBytes, err = d.number("available"); err != nil {
				return Sample{}, err
			}
		case name == p.Name+filesystems:
		case d.values[UIDProperty] != "" && p.holds(name):
			v, err := d.volume()
			if err != nil {
				return Sample{}, err
			}
			s.Volumes = append(s.Volumes, v)
		default:
			s.Others = append(s.Others, name)
		}
	}
	return s, nil
}

// Space is that of a Sample. On a pool without thin volumes it reads no volume.
func (m *Manager) Space(ctx context.Context, p Pool, ratio float64) (Space, error) {
	if _, reservedOnly := m.reservedOnly.Load(p.GUID); !reservedOnly {
		s, err := m.Sample(ctx, p)
		return s.Space(ratio), err
	}
	free, err := lock.With(ctx, m.audits, p.GUID, func(ctx context.Context) (int64, error) { return m.available(ctx, p) })
	if err != nil {
		return Space{}, fmt.Errorf("sample pool %s: %w", p, err)
	}
	return Sample{FreeBytes: free}.Space(ratio), nil
}

// available is Sample.FreeBytes.
func (m *Manager) available(ctx context.Context, p Pool) (int64, error) {
	for _, parent := range []string{blocks, root, ""} {
		switch found, err := m.get(ctx, "available", "--", p.Name+parent); {
		case errors.Is(err, ErrNotFound):
		case err != nil:
			return 0, err
		case len(found) == 1:
			return found[0].number("available")
		}
	}
	return 0, ErrNoPool
}
