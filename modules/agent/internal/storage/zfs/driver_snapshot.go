package zfs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func snapshotSpecOf(s *v1alpha1.Snapshot) SnapshotSpec {
	uid := string(v1alpha1.OriginalUID(s))
	spec := SnapshotSpec{ID: identity.SnapshotID(uid), UID: uid, GUID: s.Status.BackendGUID}
	if s.Spec.Group != nil {
		spec.Group = s.Spec.Group.ID
	}
	return spec
}

// labelled is snapshotSpecOf for one that is to be taken.
func labelled(s *v1alpha1.Snapshot, source v1alpha1.Slice) SnapshotSpec {
	spec := snapshotSpecOf(s)
	spec.Label = medium.SnapshotLabelOf(s, source).String()
	return spec
}

func (s Snapshot) on(pool v1alpha1.PoolGUID) storage.Snapshot {
	return storage.Snapshot{ID: s.GUID, Name: s.Name, SizeBytes: s.SizeBytes, CreatedAt: s.CreatedAt, Pool: pool}
}

// CreateSnapshot implements storage.Snapshotter.
func (d *Driver) CreateSnapshot(ctx context.Context, source v1alpha1.Slice, s *v1alpha1.Snapshot) (storage.Snapshot, error) {
	t, err := d.locateForGrowth(ctx, source)
	if err != nil {
		return storage.Snapshot{}, err
	}
	got, err := d.ZFS.Snapshot(ctx, t.pool, t.spec, t.Status.DatasetGUID, labelled(s, source))
	if errors.Is(err, ErrNotFound) {
		err = storage.Mark(objects.ErrSourceGone, err)
	}
	return got.on(t.Spec.PoolGUID), err
}

// FindSnapshot implements storage.Snapshotter. It searches all declared pools of the node, because a
// snapshot in a pool can outlive the object of its source.
func (d *Driver) FindSnapshot(ctx context.Context, _ v1alpha1.Slice, s *v1alpha1.Snapshot) (storage.Snapshot, error) {
	n, err := d.storageNode(ctx)
	if err != nil {
		return storage.Snapshot{}, storage.Mark(storage.ErrUnavailable, err)
	}
	var unread error
	if len(n.Spec.AuthoritativePoolGUIDs) == 0 {
		unread = ErrNoPool
	}
	spec := snapshotSpecOf(s)
	for _, guid := range n.Spec.AuthoritativePoolGUIDs {
		p, err := d.Pool(ctx, guid)
		if err != nil {
			unread = err
			continue
		}
		got, err := d.ZFS.FindSnapshot(ctx, p, spec)
		// A deferred one was deleted, and only its clones keep it.
		if !errors.Is(err, ErrNotFound) && !got.Deferred {
			return got.on(guid), err
		}
	}
	if unread != nil {
		return storage.Snapshot{}, storage.Mark(storage.ErrUnavailable, unread)
	}
	return storage.Snapshot{}, fmt.Errorf("%w: no pool of this node has snapshot %s", storage.ErrLost, spec.ID)
}

// CreateSnapshotGroup implements storage.GroupSnapshotter.
func (d *Driver) CreateSnapshotGroup(ctx context.Context, sources []v1alpha1.Slice, snapshots []*v1alpha1.Snapshot) ([]storage.Snapshot, error) {
	t, err := d.locateForGrowth(ctx, sources[0])
	if err != nil {
		return nil, err
	}
	var members []Member
	for i, source := range sources {
		v, ok := source.(*v1alpha1.Volume)
		if !ok || v.Spec.PoolGUID != t.Spec.PoolGUID {
			return nil, storage.Mark(storage.ErrUnsupported, fmt.Errorf("%s is not on pool %s, and only snapshots of one pool are atomic", objects.Name(source), t.pool))
		}
		members = append(members, Member{d.specOf(v), v.Status.DatasetGUID, labelled(snapshots[i], source)})
	}
	got, err := d.ZFS.SnapshotGroup(ctx, t.pool, members)
	if errors.Is(err, ErrNotFound) {
		err = storage.Mark(objects.ErrSourceGone, err)
	}
	var taken []storage.Snapshot
	for _, s := range got {
		taken = append(taken, s.on(t.Spec.PoolGUID))
	}
	return taken, err
}

// DeleteSnapshot implements storage.Snapshotter. It reads only the pool from source. ZFS keeps a
// snapshot that has clones until the last of them is destroyed.
func (d *Driver) DeleteSnapshot(ctx context.Context, source v1alpha1.Slice, s *v1alpha1.Snapshot) error {
	t, err := d.locate(ctx, source, true)
	if err != nil {
		return err
	}
	err = d.ZFS.DestroySnapshot(ctx, t.pool, snapshotSpecOf(s))
	if errors.Is(err, ErrForeign) || errors.Is(err, ErrHeld) {
		return fmt.Errorf("%w: %w", storage.ErrBlocked, err)
	}
	return err
}

// clone creates the volume from a snapshot or from another volume.
func (d *Driver) clone(ctx context.Context, t target, from *objects.Source) (v Volume, err error) {
	switch s := from.Snapshot; {
	case s == nil:
		v, err = d.cloneVolume(ctx, t, from.Volume.(*v1alpha1.Volume))
	case s.Status.PoolGUID != t.Spec.PoolGUID:
		err = fmt.Errorf("%w: Snapshot %s is on pool %s", objects.ErrSourceGone, s.Name, s.Status.PoolGUID)
	default:
		v, err = d.ZFS.Clone(ctx, t.pool, snapshotSpecOf(s), t.spec)
	}
	if errors.Is(err, ErrNotFound) {
		err = fmt.Errorf("%w: %w", objects.ErrSourceGone, err)
	}
	return v, err
}

func (d *Driver) cloneVolume(ctx context.Context, t target, source *v1alpha1.Volume) (Volume, error) {
	if source.Spec.PoolGUID != t.Spec.PoolGUID {
		return Volume{}, fmt.Errorf("%w: Volume %s is on pool %s", objects.ErrSourceGone, source.Name, source.Spec.PoolGUID)
	}
	if source.IsImported() {
		return Volume{}, fmt.Errorf("%w: Volume %s is imported, and has no clones", ErrRefused, source.Name)
	}
	if _, err := d.ZFS.Snapshot(ctx, t.pool, d.specOf(source), source.Status.DatasetGUID, t.temporarySnapshot()); err != nil {
		return Volume{}, err
	}
	v, err := d.ZFS.Clone(ctx, t.pool, t.temporarySnapshot(), t.spec)
	if err != nil {
		return Volume{}, err
	}
	return v, d.ZFS.DestroySnapshot(ctx, t.pool, t.temporarySnapshot())
}

// temporarySnapshot is the snapshot through which another volume is cloned. ZFS destroys it with
// the clone.
func (t target) temporarySnapshot() SnapshotSpec {
	return SnapshotSpec{ID: identity.CopyID(t.spec.UID), UID: t.spec.UID}
}

// describe names the snapshots that keep a dataset from being destroyed, by their objects if they
// have any.
func (d *Driver) describe(ctx context.Context, dependants *DependantsError) error {
	var all v1alpha1.SnapshotList
	if err := d.Client.List(ctx, &all); err != nil {
		return fmt.Errorf("list snapshots of this node: %w", err)
	}
	var names []string
	for _, s := range dependants.Snapshots {
		switch at := slices.IndexFunc(all.Items, func(o v1alpha1.Snapshot) bool {
			spec := snapshotSpecOf(&o)
			return spec.owns(s) && strings.HasSuffix(s.Name, "@"+spec.ID)
		}); {
		case at >= 0:
			names = append(names, all.Items[at].Name)
		case len(s.Clones) > 0:
			names = append(names, fmt.Sprintf("%s (which no Snapshot names, with clones %s)", s.Name, strings.Join(s.Clones, ", ")))
		default:
			names = append(names, s.Name+" (which no Snapshot names)")
		}
	}
	return storage.Mark(storage.ErrDependants, fmt.Errorf("waits for snapshots: %s", strings.Join(names, ", ")))
}
