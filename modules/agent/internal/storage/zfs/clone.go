package zfs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/api/capacity"
)

// Clone makes sure that the volume exists as a clone of the snapshot, and returns it. It
// is at least as large as the spec asks, and its space is reserved as that of a volume
// which was created empty. One that exists already stays what it is. Errors: ErrNotFound
// of the snapshot, ErrForeign, ErrNoSpace; ErrRefused: it asks for another type, block
// size or encryption than its source has.
func (m *Manager) Clone(ctx context.Context, p Pool, of SnapshotSpec, s Spec) (Volume, error) {
	v, err := onPool(ctx, m, p, func(ctx context.Context) (Volume, error) { return m.clone(ctx, p, of, s) })
	if err != nil {
		return Volume{}, fmt.Errorf("clone %s from snapshot %s on pool %s: %w", s, of.ID, p, err)
	}
	return v, nil
}

func (m *Manager) clone(ctx context.Context, p Pool, of SnapshotSpec, s Spec) (Volume, error) {
	v, err := m.find(ctx, p, s)
	if errors.Is(err, ErrNotFound) {
		var source Snapshot
		if source, err = m.findSnapshot(ctx, p, of); err != nil {
			return Volume{}, err
		}
		if err := m.alike(ctx, p, source, s); err != nil {
			return Volume{}, err
		}
		if err := m.admitNew(ctx, p, s); err != nil {
			return Volume{}, err
		}
		if _, err := m.run(ctx, "zfs", slices.Concat([]string{"clone"}, s.options(), []string{"--", source.Name, s.On(p)})...); err != nil {
			return Volume{}, err
		}
		v, err = m.find(ctx, p, s)
	} else if err == nil && !v.Thin && (v.Sparse || v.SizeBytes < s.SizeBytes) {
		// An earlier call ended before the clone had its reservation.
		err = m.admitNew(ctx, p, s)
	} else if err == nil && v.SizeBytes < s.SizeBytes {
		err = m.admit(ctx, p, v.share(p, v.promised(s.SizeBytes)-v.promised(v.SizeBytes)), true)
	}
	if err != nil {
		return Volume{}, err
	}
	if err := m.unlock(ctx, v, s.Key); err != nil {
		return Volume{}, err
	}
	// A full filesystem holds a little more than its quota, and ZFS sets no quota below what it holds.
	if v.SizeBytes < s.SizeBytes && v.ReferencedBytes > s.SizeBytes {
		if s.SizeBytes, err = capacity.RoundUp(v.ReferencedBytes); err != nil {
			return Volume{}, err
		}
	}
	// A clone begins without a reservation: a zvol with the snapshot's size, a filesystem
	// with none.
	if err := m.enlarge(ctx, v, s.SizeBytes); err != nil {
		return Volume{}, err
	}
	if v.Sparse && !v.Thin {
		if _, err := m.run(ctx, "zfs", "set", "refreservation=auto", v.Dataset); err != nil {
			return Volume{}, err
		}
	}
	return m.sized(ctx, p, s)
}

// alike refuses a spec that asks for another type, block size or key than a clone gets
// from its source.
func (m *Manager) alike(ctx context.Context, p Pool, of Snapshot, s Spec) error {
	name, _, _ := strings.Cut(of.Name, "@")
	d, err := m.one(ctx, p, name)
	if err != nil {
		return err
	}
	switch source, err := d.volume(); {
	case err != nil:
		return err
	case source.Filesystem != s.Filesystem:
		return fmt.Errorf("%w: the clone of a %s cannot be a %s", ErrRefused, Noun(source.Filesystem), Noun(s.Filesystem))
	case s.BlockSize != 0 && source.BlockSize != int64(s.BlockSize):
		return fmt.Errorf("%w: a clone has the blocks of its source, which are of %d bytes, and asked for are %d", ErrRefused, source.BlockSize, s.BlockSize)
	case p.holds(source.EncryptionRoot) != (s.Key != nil):
		return fmt.Errorf("%w: a clone has the key of its source, and only one of the two is to have a key", ErrRefused)
	case s.Key != nil:
		// Another key would be found out only when the node starts next.
		return m.loadKey(ctx, source, s.Key, "-n")
	}
	return nil
}

// disinherit has clones take over the snapshots that they were cloned from, and those
// that are older, so that the volume can go without them. DependantsError: there are
// snapshots which no clone can take.
func (m *Manager) disinherit(ctx context.Context, p Pool, name string) error {
	for {
		left, err := m.lastingSnapshots(ctx, p, name)
		if err != nil || len(left) == 0 {
			return err
		}
		heir, err := m.heir(ctx, p, left)
		switch {
		case err != nil:
			return err
		case heir == "":
			return &DependantsError{Dataset: name, Snapshots: left}
		}
		// promote takes no "--", and no name of a dataset begins with a dash.
		if _, err := m.run(ctx, "zfs", "promote", heir); err != nil {
			return err
		}
		switch after, err := m.snapshots(ctx, p, "-d", "1", "-t", "snapshot", snapshotProperties, "--", name); {
		case err != nil:
			return err
		case len(after) >= len(left):
			return fmt.Errorf("%s has as many snapshots after %s was promoted", name, heir)
		}
	}
}

// heir is the volume of DISTORT that was cloned from the latest of the snapshots which
// has such a clone: it can take over that one and all that are older. "" means that
// there is none.
func (m *Manager) heir(ctx context.Context, p Pool, all []Snapshot) (string, error) {
	for _, s := range slices.Backward(all) {
		for _, clone := range s.Clones {
			if !p.holds(clone) {
				continue
			}
			found, err := m.get(ctx, properties, "--", clone)
			if err != nil {
				return "", err
			}
			if len(found) == 1 && found[0].values[UIDProperty] != "" {
				return clone, nil
			}
		}
	}
	return "", nil
}
