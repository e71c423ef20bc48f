package snapshot

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/volume"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func (r *Reconciler) takeOnDrive(ctx context.Context, s *v1alpha1.Snapshot, p *v1alpha1.NVMePartition) (taken, error) {
	lvols, ok := r.Locators.Lvols(p)
	if !ok {
		return taken{}, terminal(v1alpha1.ReasonSourceUnsupported, "%s: this agent takes no snapshots with backend %s", volume.Name(p), p.Spec.TargetBackend)
	}
	if c := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionClaimAuthorized); c != nil && c.Status != metav1.ConditionTrue {
		return taken{}, later(fmt.Errorf("%s: %s", volume.Name(p), c.Message))
	}
	d, err := lvols.Drive(ctx, p.Spec.ParentDeviceSerialNumber)
	if err != nil {
		return taken{}, later(err)
	}
	got, err := lvols.Snapshot(ctx, p, d, identity.SnapshotID(string(s.UID)), volume.PlacedBeside(r.Client, p))
	// SPDK does not keep when a snapshot was taken.
	return taken{name: got.StoreName + "/" + got.Name, guid: got.UUID, size: got.SizeBytes, at: time.Now()}, takeFailure(err)
}

func (r *Reconciler) destroyOnDrive(ctx context.Context, s *v1alpha1.Snapshot, p *v1alpha1.NVMePartition) error {
	lvols, ok := r.Locators.Lvols(p)
	switch {
	case p.Spec.TargetBackend != v1alpha1.BackendSPDK:
		return nil // it was refused
	case !ok:
		return later(errors.New("waits for an agent with SPDK, to delete the snapshot"))
	}
	d, err := lvols.Drive(ctx, p.Spec.ParentDeviceSerialNumber)
	if errors.Is(err, volume.ErrDriveMissing) && abandoned(s) {
		return nil
	}
	if err != nil {
		return later(fmt.Errorf("waits for the drive, to delete the snapshot: %w", err))
	}
	return lvols.DeleteSnapshot(ctx, s, d)
}
