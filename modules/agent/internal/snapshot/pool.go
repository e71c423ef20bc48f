package snapshot

import (
	"context"
	"errors"
	"fmt"

	"github.com/distort-io/distort/modules/agent/internal/zfs"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// specOf is the snapshot of ZFS that the object asks for.
func specOf(s *v1alpha1.Snapshot) zfs.SnapshotSpec {
	return zfs.SnapshotSpec{ID: identity.SnapshotID(string(s.UID)), UID: string(s.UID), GUID: s.Status.BackendGUID}
}

func (r *Reconciler) takeOnPool(ctx context.Context, s *v1alpha1.Snapshot, v *v1alpha1.Volume) (taken, error) {
	if v.IsImported() {
		return taken{}, terminal(v1alpha1.ReasonSourceUnsupported, "volumes of provenance %s have no snapshots", v.Spec.Provenance)
	}
	p, err := r.Pools.Working(ctx, v.Spec.PoolGUID)
	if err != nil {
		return taken{}, later(err)
	}
	of := zfs.Spec{ID: identity.ExternalID(string(v.UID)), UID: string(v.UID), Filesystem: v.Spec.Type == v1alpha1.VolumeFilesystem}
	got, err := r.ZFS.Snapshot(ctx, p, of, v.Status.DatasetGUID, specOf(s))
	return taken{name: got.Name, guid: got.GUID, size: got.SizeBytes, at: got.CreatedAt, pool: v.Spec.PoolGUID}, takeFailure(err)
}

func (r *Reconciler) destroyOnPool(ctx context.Context, s *v1alpha1.Snapshot, guid v1alpha1.PoolGUID) error {
	p, err := r.Pools.Working(ctx, guid)
	if errors.Is(err, zfs.ErrNoPool) && abandoned(s) {
		return nil
	}
	if err != nil {
		return later(fmt.Errorf("waits for the pool, to destroy the snapshot: %w", err))
	}
	err = r.ZFS.DestroySnapshot(ctx, p, specOf(s))
	if errors.Is(err, zfs.ErrForeign) || errors.Is(err, zfs.ErrHeld) {
		return later(fmt.Errorf("manual intervention required: %w", err))
	}
	return err
}
