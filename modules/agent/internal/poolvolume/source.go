package poolvolume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/volume"
	"github.com/distort-io/distort/modules/agent/internal/zfs"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// make makes the volume's dataset, empty or of its source, on a pool that answers. What
// an agent began that died is finished.
func (r *Reconciler) make(ctx context.Context, s *scope) (zfs.Volume, error) {
	if err := r.Locator.ZFS.Check(ctx, s.pool); err != nil {
		return zfs.Volume{}, err
	}
	if s.volume.IsImported() {
		return r.adopt(ctx, s)
	}
	if s.volume.GetSource() == (v1alpha1.VolumeSource{}) {
		return r.Locator.ZFS.Create(ctx, s.pool, r.Locator.specOf(s.volume))
	}
	from, err := volume.SourceOf(ctx, r.Client, s.volume)
	if err != nil {
		return zfs.Volume{}, err
	}
	s.filesystem = from.Filesystem
	var z zfs.Volume
	if from.Snapshot != nil {
		z, err = r.restore(ctx, s, from.Snapshot)
	} else {
		z, err = r.copy(ctx, s, from.Volume.(*v1alpha1.Volume))
	}
	if errors.Is(err, zfs.ErrNotFound) {
		err = fmt.Errorf("%w: %w", volume.ErrSourceGone, err)
	}
	return z, err
}

// restore clones a snapshot.
func (r *Reconciler) restore(ctx context.Context, s *scope, source *v1alpha1.Snapshot) (zfs.Volume, error) {
	if source.Status.PoolGUID != s.volume.Spec.PoolGUID {
		return zfs.Volume{}, fmt.Errorf("%w: Snapshot %s is on pool %s", volume.ErrSourceGone, source.Name, source.Status.PoolGUID)
	}
	of := zfs.SnapshotSpec{ID: identity.SnapshotID(string(source.UID)), UID: string(source.UID), GUID: source.Status.BackendGUID}
	return r.Locator.ZFS.Clone(ctx, s.pool, of, r.Locator.specOf(s.volume))
}

// copy clones another volume, from a snapshot that goes with the clone.
func (r *Reconciler) copy(ctx context.Context, s *scope, source *v1alpha1.Volume) (zfs.Volume, error) {
	if source.Spec.PoolGUID != s.volume.Spec.PoolGUID {
		return zfs.Volume{}, fmt.Errorf("%w: Volume %s is on pool %s", volume.ErrSourceGone, source.Name, source.Spec.PoolGUID)
	}
	if source.IsImported() {
		return zfs.Volume{}, fmt.Errorf("%w: Volume %s is imported, and has no clones", zfs.ErrRefused, source.Name)
	}
	z, of := r.Locator.ZFS, copyOf(s.volume)
	if _, err := z.Snapshot(ctx, s.pool, r.Locator.specOf(source), source.Status.DatasetGUID, of); err != nil {
		return zfs.Volume{}, err
	}
	v, err := z.Clone(ctx, s.pool, of, r.Locator.specOf(s.volume))
	if err != nil {
		return zfs.Volume{}, err
	}
	return v, z.DestroySnapshot(ctx, s.pool, of)
}

// copyOf is the snapshot that a copy of another volume is made of.
func copyOf(v *v1alpha1.Volume) zfs.SnapshotSpec {
	return zfs.SnapshotSpec{ID: identity.CopyID(string(v.UID)), UID: string(v.UID)}
}

// uncopied waits until the copies that are being made of the volume are recorded.
func (r *Reconciler) uncopied(ctx context.Context, s *scope) error {
	switch names, err := volume.Awaiting(ctx, r.Client, s.volume.UID); {
	case err != nil:
		return stuck(tryAgain, err)
	case len(names) > 0:
		return needed(fmt.Errorf("waits for volumes that are copied from it: %s", strings.Join(names, ", ")))
	}
	return nil
}

// dependants waits for what keeps a dataset from being destroyed, and names it.
func (r *Reconciler) dependants(ctx context.Context, err *zfs.DependantsError) error {
	var all v1alpha1.SnapshotList
	if err := r.Client.List(ctx, &all); err != nil {
		return stuck(tryAgain, fmt.Errorf("list snapshots of this node: %w", err))
	}
	var names []string
	for _, s := range err.Snapshots {
		switch at := slices.IndexFunc(all.Items, func(o v1alpha1.Snapshot) bool { return string(o.UID) == s.UID }); {
		case at >= 0:
			names = append(names, all.Items[at].Name)
		case len(s.Clones) > 0:
			names = append(names, fmt.Sprintf("%s (which no Snapshot names, with clones %s)", s.Name, strings.Join(s.Clones, ", ")))
		default:
			names = append(names, s.Name+" (which no Snapshot names)")
		}
	}
	return needed(fmt.Errorf("waits for snapshots: %s", strings.Join(names, ", ")))
}

// needed is the failure of a deletion that waits for what depends on the volume.
func needed(err error) *failure {
	return &failure{v1alpha1.ConditionExported, v1alpha1.ReasonHasDependants, waitForHost, err}
}
