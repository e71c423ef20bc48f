package lvol

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvol/spdkdrive"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

// CreateSnapshot implements storage.Snapshotter.
func (l *Driver) CreateSnapshot(ctx context.Context, source v1alpha1.Slice, s *v1alpha1.Snapshot) (storage.Snapshot, error) {
	if _, err := l.Drive(ctx, drive.Serial(source)); err != nil {
		return storage.Snapshot{}, err
	}
	name := medium.Name(s)
	d, err := l.change(ctx, source, func(ctx context.Context, store spdkdrive.Store) (lvol.Volume, error) {
		of, err := sourceIn(store, idOf(source))
		if err != nil {
			return lvol.Volume{}, err
		}
		if _, taken := store.Find("", name); !taken {
			if err := checkCapacity(ctx, store, int64(of.SizeBytes), drive.PendingBeside(l.cache, drive.Partition(source))); err != nil {
				return lvol.Volume{}, fmt.Errorf("reserve capacity for what may be overwritten: %w", err)
			}
			if err := l.host.WriteLabel(ctx, store, name, medium.SnapshotLabelOf(s, source).String()); err != nil {
				return lvol.Volume{}, err
			}
		}
		return l.host.Volumes.Snapshot(ctx, of.UUID, name)
	})
	return snapshotOf(d), err
}

// FindSnapshot implements storage.Snapshotter.
func (l *Driver) FindSnapshot(ctx context.Context, source v1alpha1.Slice, s *v1alpha1.Snapshot) (storage.Snapshot, error) {
	if _, err := l.Drive(ctx, drive.Serial(source)); err != nil {
		return storage.Snapshot{}, err
	}
	name := medium.Name(s)
	d, err := l.change(ctx, source, func(_ context.Context, store spdkdrive.Store) (lvol.Volume, error) {
		found, ok := store.Find("", name)
		if !ok {
			return found, fmt.Errorf("%w: drive %q has no snapshot %s", storage.ErrLost, drive.Serial(source), name)
		}
		return found, nil
	})
	return snapshotOf(d), err
}

// snapshotOf has the present time, since SPDK does not record when a snapshot was taken.
func snapshotOf(d storage.Device) storage.Snapshot {
	return storage.Snapshot{ID: d.ID, Name: d.StoreName + "/" + d.Name, SizeBytes: d.SizeBytes, CreatedAt: time.Now()}
}

// DeleteSnapshot implements storage.Snapshotter. Clusters that the source has not overwritten
// return to the source.
func (l *Driver) DeleteSnapshot(ctx context.Context, source v1alpha1.Slice, s *v1alpha1.Snapshot) error {
	d, err := l.Drive(ctx, drive.Serial(source))
	if err != nil {
		return err
	}
	return l.remove(ctx, d.Serial, s.Status.BackendGUID, medium.Name(s))
}

// copy creates a volume with the content of a snapshot or of another volume. It shares no clusters
// with its source, so that the source can be deleted at any time (docs/explanation/accounting.md).
func (l *Driver) copy(ctx context.Context, p *v1alpha1.NVMePartition, from *objects.Source) (storage.Device, error) {
	temporary := identity.CopyID(string(v1alpha1.OriginalUID(p)))
	_, err := l.change(ctx, p, func(ctx context.Context, store spdkdrive.Store) (v lvol.Volume, err error) {
		v, begun := store.Find("", nameOf(p))
		if begun && (!v.Thin || v.Origin != "") {
			v, err = l.host.Volumes.Inflate(ctx, v.UUID)
		} else {
			v, err = l.copySource(ctx, store, p, from, temporary)
		}
		if err != nil {
			return lvol.Volume{}, err
		}
		// Under the same lock, so that no other volume finds the snapshot's capacity taken.
		return v, l.deleteTemporary(ctx, store, temporary)
	})
	if err != nil {
		return storage.Device{}, err
	}
	return l.expand(ctx, p, nil)
}

// copySource copies a source that is a volume through a snapshot with the name temporary.
func (l *Driver) copySource(ctx context.Context, store spdkdrive.Store, p *v1alpha1.NVMePartition, from *objects.Source, temporary string) (of lvol.Volume, err error) {
	of, taken := store.Find("", temporary)
	if !taken {
		if of, err = sourceIn(store, sourceID(from)); err != nil {
			return lvol.Volume{}, err
		}
	}
	needed := p.Spec.Size
	if !of.Snapshot {
		needed = max(needed, 2*int64(of.SizeBytes)) // its hosts keep writing while it is copied
	}
	begun, _ := store.Find("", nameOf(p))
	if err := checkCapacity(ctx, store, max(needed, int64(of.SizeBytes))-int64(begun.SizeBytes), nil); err != nil {
		return lvol.Volume{}, fmt.Errorf("copy %s: %w", of.Name, err)
	}
	if err := l.host.WriteLabel(ctx, store, nameOf(p), medium.LabelOf(p).String()); err != nil {
		return lvol.Volume{}, err
	}
	if !of.Snapshot {
		if of, err = l.host.Volumes.Snapshot(ctx, of.UUID, temporary); err != nil {
			return lvol.Volume{}, err
		}
	}
	return l.host.Volumes.Copy(ctx, of.UUID, nameOf(p))
}

// deleteTemporary lists the volumes again, because the snapshot may be newer than store.
func (l *Driver) deleteTemporary(ctx context.Context, store spdkdrive.Store, name string) error {
	all, err := l.host.Volumes.List(ctx)
	if i := slices.IndexFunc(all, func(v lvol.Volume) bool { return v.StoreUUID == store.UUID && v.Name == name }); i >= 0 {
		return l.host.Volumes.Delete(ctx, all[i].UUID)
	}
	return err
}

func sourceID(from *objects.Source) string {
	if from.Volume != nil {
		return idOf(from.Volume)
	}
	return from.Snapshot.Status.BackendGUID
}

func sourceIn(store spdkdrive.Store, uuid string) (lvol.Volume, error) {
	v, ok := store.Find(uuid, "")
	if !ok {
		return v, fmt.Errorf("%w: there is no logical volume %s", objects.ErrSourceGone, uuid)
	}
	return v, nil
}
