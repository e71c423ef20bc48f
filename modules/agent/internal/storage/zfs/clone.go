package zfs

import (
	"context"
	"fmt"
	"strings"
	"sync"

	"github.com/distort-io/distort/modules/api/capacity"
)

// Clone makes sure that the volume exists as a clone of the snapshot, and returns it. It
// is at least as large as the spec asks, and its space is reserved as that of a volume
// which was created empty. One that exists already stays what it is. Errors: ErrNotFound
// of the snapshot, ErrForeign, ErrNoSpace; ErrRefused: it asks for another type, block
// size or encryption than its source has.
func (m *Manager) Clone(ctx context.Context, p Pool, of SnapshotSpec, s Spec) (Volume, error) {
	v, err := m.creations.Do(ctx, p.key(), creation{Spec: s, pool: p, from: &of})
	if err != nil {
		return Volume{}, fmt.Errorf("clone %s from snapshot %s on pool %s: %w", s, of.ID, p, err)
	}
	return v, nil
}

// sources returns a function that finds and checks the source of a creation, if it has one. It reads nothing twice.
func (m *Manager) sources(ctx context.Context, p Pool, calls []*creationCall) func(creation) (Snapshot, error) {
	var specs []SnapshotSpec
	for _, c := range calls {
		if c.In.from != nil {
			specs = append(specs, *c.In.from)
		}
	}
	snapshots := sync.OnceValues(func() ([]Snapshot, error) { return m.snapshotsFor(ctx, p, specs...) })
	volumes := map[string]dataset{}
	return func(c creation) (Snapshot, error) {
		if c.from == nil {
			return Snapshot{}, nil
		}
		all, err := snapshots()
		if err != nil {
			return Snapshot{}, err
		}
		source, err := c.from.among(p, all)
		name, _, _ := strings.Cut(source.Name, "@")
		if err == nil && volumes[name].name == "" {
			volumes[name], err = m.one(ctx, p, name)
		}
		if err != nil {
			return Snapshot{}, err
		}
		return source, m.alike(ctx, p, volumes[name], c.Spec)
	}
}

// admitRest is admit for a clone that exists. An earlier call may have ended before it had its size and reservation.
func (b *budget) admitRest(ctx context.Context, p Pool, v Volume, s Spec) error {
	switch {
	case !v.Thin && (v.Sparse || v.SizeBytes < s.SizeBytes):
		return b.admitNew(ctx, p, s)
	case v.SizeBytes < s.SizeBytes:
		return b.admit(ctx, p, v.share(p, v.promised(s.SizeBytes)-v.promised(v.SizeBytes)), true)
	}
	return nil
}

// completeClone gives a clone its size and reservation. It raises the spec's size if the clone holds more.
func (m *Manager) completeClone(ctx context.Context, v Volume, s *Spec) (err error) {
	if err := m.unlock(ctx, v, s.Key); err != nil {
		return err
	}
	// A full filesystem holds a little more than its quota, and ZFS sets no quota below what it holds.
	if v.SizeBytes < s.SizeBytes && v.ReferencedBytes > s.SizeBytes {
		if s.SizeBytes, err = capacity.RoundUp(v.ReferencedBytes); err != nil {
			return err
		}
	}
	// A clone begins without a reservation: a zvol with the snapshot's size, a filesystem
	// with none.
	if err := m.enlarge(ctx, v, s.SizeBytes); err != nil {
		return err
	}
	if v.Sparse && !v.Thin {
		_, err = m.run(ctx, "zfs", "set", "refreservation=auto", v.Dataset)
	}
	return err
}

// alike refuses a spec that asks for another type, block size or key than a clone gets
// from its source.
func (m *Manager) alike(ctx context.Context, p Pool, d dataset, s Spec) error {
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
