package partition

import (
	"context"
	"fmt"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/carve"
	"github.com/distort-io/distort/modules/agent/internal/volume"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// make makes the partition's slice, empty or of its source.
func (r *Reconciler) make(ctx context.Context, s *scope) (carve.Volume, error) {
	if s.partition.Spec.Source == nil {
		return s.carver.Make(ctx, s.partition, s.drive)
	}
	from, err := volume.SourceOf(ctx, r.Client, s.partition)
	if err != nil {
		return carve.Volume{}, err
	}
	s.filesystem = from.Filesystem
	return s.lvols.Copy(ctx, s.partition, s.drive, from)
}

// countSnapshots sums up what the snapshots of a logical volume take of its drive.
func (r *Reconciler) countSnapshots(ctx context.Context, s *scope) (err error) {
	if s.partition.Spec.TargetBackend != v1alpha1.BackendSPDK {
		return nil
	}
	if s.snapshots, err = volume.Snapshots(ctx, r.Client, s.partition.UID); err != nil {
		return err
	}
	s.snapshotBytes = new(int64)
	for i := range s.snapshots {
		*s.snapshotBytes += s.snapshots[i].Status.Size
	}
	return nil
}

// unneeded waits until a logical volume has no snapshots, and nothing is being copied
// from it. Its object is what keeps drive, claim and space for them.
func (r *Reconciler) unneeded(ctx context.Context, s *scope) error {
	if s.partition.Spec.TargetBackend != v1alpha1.BackendSPDK {
		return nil
	}
	if err := r.countSnapshots(ctx, s); err != nil {
		return stuck(tryAgain, err)
	}
	names, err := volume.Awaiting(ctx, r.Client, s.partition.UID)
	if err != nil {
		return stuck(tryAgain, err)
	}
	for i := range s.snapshots {
		names = append(names, s.snapshots[i].Name)
	}
	if len(names) == 0 {
		return nil
	}
	// Nothing is restored to a drive that SPDK does not have, and once it has restarted
	// this may be the only volume that gives it the drive again.
	if _, err := r.Locators.Device(ctx, s.partition); err != nil {
		log.FromContext(ctx).Info("the drive of the snapshots is not available", "reason", err.Error())
	}
	return &failure{v1alpha1.ConditionExported, v1alpha1.ReasonHasDependants, waitForHost,
		fmt.Errorf("waits for its snapshots, and for volumes that are copied from it: %s", strings.Join(names, ", "))}
}
