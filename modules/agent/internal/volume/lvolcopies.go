package volume

import (
	"context"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/carve"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/spdkdrive"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

// Snapshot makes sure that the partition's logical volume has the snapshot with this
// name. Errors: ErrSourceGone, carve.ErrNoSpace.
func (l *Lvols) Snapshot(ctx context.Context, p *v1alpha1.NVMePartition, d inventory.Drive, name string, kept Kept) (carve.Volume, error) {
	return l.change(ctx, d, func(ctx context.Context, store spdkdrive.Store) (lvol.Volume, error) {
		of, err := sourceIn(store, SliceUUID(p))
		if err != nil {
			return lvol.Volume{}, err
		}
		if _, taken := store.Find("", name); !taken {
			if err := roomFor(ctx, store, int64(of.SizeBytes), kept); err != nil {
				return lvol.Volume{}, fmt.Errorf("keep room for what may be overwritten: %w", err)
			}
		}
		return l.host.Volumes.Snapshot(ctx, of.UUID, name)
	})
}

// DeleteSnapshot makes sure that the snapshot does not exist. What its volume has not
// overwritten goes back to that.
func (l *Lvols) DeleteSnapshot(ctx context.Context, s *v1alpha1.Snapshot, d inventory.Drive) error {
	return l.remove(ctx, d, s.Status.BackendGUID, identity.SnapshotID(string(s.UID)))
}

// Copy is Make for a partition that begins with the content of a snapshot or of another
// volume, and has its whole size. It shares nothing with its source, which can so go at
// any time (docs/explanation/accounting.md). What an agent
// began that died is finished. Errors: ErrSourceGone, carve.ErrNoSpace.
func (l *Lvols) Copy(ctx context.Context, p *v1alpha1.NVMePartition, d inventory.Drive, from Source) (carve.Volume, error) {
	passing := identity.CopyID(string(p.UID)) // the snapshot by which a volume is copied
	_, err := l.change(ctx, d, func(ctx context.Context, store spdkdrive.Store) (v lvol.Volume, err error) {
		v, begun := store.Find("", name(p))
		if !begun {
			if v, err = l.clone(ctx, store, p, from, passing); err != nil {
				return lvol.Volume{}, err
			}
		}
		if v, err = l.host.Volumes.Inflate(ctx, v.UUID); err != nil {
			return lvol.Volume{}, err
		}
		// Under the same lock: nobody else finds the room taken that the snapshot had.
		return v, l.dropPassing(ctx, store, passing)
	})
	if err != nil {
		return carve.Volume{}, err
	}
	return l.Grow(ctx, p, d, nil)
}

// clone makes the partition's volume as a clone of its source; of a volume by way of a
// snapshot with the name passing.
func (l *Lvols) clone(ctx context.Context, store spdkdrive.Store, p *v1alpha1.NVMePartition, from Source, passing string) (of lvol.Volume, err error) {
	of, taken := store.Find("", passing)
	if !taken {
		if of, err = sourceIn(store, from.lvol()); err != nil {
			return lvol.Volume{}, err
		}
	}
	needed := p.Spec.Size
	if !of.Snapshot {
		needed = max(needed, 2*int64(of.SizeBytes)) // its hosts write on while it is copied
	}
	if err := roomFor(ctx, store, max(needed, int64(of.SizeBytes)), nil); err != nil {
		return lvol.Volume{}, fmt.Errorf("copy %s: %w", of.Name, err)
	}
	if !of.Snapshot {
		if of, err = l.host.Volumes.Snapshot(ctx, of.UUID, passing); err != nil {
			return lvol.Volume{}, err
		}
	}
	return l.host.Volumes.Clone(ctx, of.UUID, name(p))
}

// dropPassing deletes the snapshot with this name, which may be younger than the look
// at the store.
func (l *Lvols) dropPassing(ctx context.Context, store spdkdrive.Store, name string) error {
	all, err := l.host.Volumes.List(ctx)
	if i := slices.IndexFunc(all, func(v lvol.Volume) bool { return v.StoreUUID == store.UUID && v.Name == name }); i >= 0 {
		return l.host.Volumes.Delete(ctx, all[i].UUID)
	}
	return err
}

// lvol is the UUID of a source that is a logical volume, or a snapshot of one.
func (s Source) lvol() string {
	if p, ok := s.Volume.(*v1alpha1.NVMePartition); ok {
		return SliceUUID(p)
	}
	return s.Snapshot.Status.BackendGUID
}

func sourceIn(store spdkdrive.Store, uuid string) (lvol.Volume, error) {
	v, there := store.Find(uuid, "")
	if !there {
		return v, fmt.Errorf("%w: there is no logical volume %s", ErrSourceGone, uuid)
	}
	return v, nil
}
