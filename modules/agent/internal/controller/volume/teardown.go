package volume

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/telemetry"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

var deleteRules = []reconcileutil.Rule{
	{Is: storage.ErrZeroing, Retry: reconcileutil.Resume},
	{Is: errSnapshotsRemain, Reason: v1alpha1.ReasonSnapshotsRemain, Retry: reconcileutil.OnEvent},
	{Is: storage.ErrDependants, Reason: v1alpha1.ReasonHasDependants, Retry: reconcileutil.Poll},
	{Is: storage.ErrBlocked, Retry: reconcileutil.Poll},
	{Is: storage.ErrMissing, Retry: reconcileutil.Poll},
	{Is: storage.ErrUnavailable, Retry: reconcileutil.Poll},
	{Is: storage.ErrUnsupported, Retry: reconcileutil.Terminal},
	{Is: export.ErrConnected, Reason: v1alpha1.ReasonHostsConnected, Retry: reconcileutil.Poll},
	{Is: errAttached, Retry: reconcileutil.OnEvent},
}

var (
	errAttached        = errors.New("waits for attachments")
	errSnapshotsRemain = errors.New("the volume was deleted, and its object stays for its snapshots")
)

// teardown undoes the phases in reverse. Each step verifies that its part is gone before the next
// one begins. Nil means that the finalizer may be removed.
func (r *Reconciler) teardown(ctx context.Context, s *scope) *reconcileutil.Failure {
	err := r.checkUnique(ctx, s.volume)
	if errors.Is(err, errDuplicate) {
		return nil // attachments, export and data are the other object's
	}
	if err == nil {
		err = r.checkDetached(ctx, s)
	}
	if err == nil && r.supported(ctx, s) != nil && !s.volume.IsCarved() {
		return nil // it was refused before anything was touched
	}
	if err == nil && !v1alpha1.OnlySnapshotsRemain(s.volume) {
		if err = r.traced(ctx, s, "unexport", r.unexport); err == nil {
			err = r.traced(ctx, s, "uncarve", r.deleteDevice)
		}
		if errors.Is(err, storage.ErrDependants) || errors.Is(err, storage.ErrBlocked) {
			err = errors.Join(err, r.retire(ctx, s.volume))
		}
	}
	if err == nil {
		err = r.checkNoSnapshotRemains(ctx, s)
	}
	return reconcileutil.Classify(err, v1alpha1.ConditionExported, v1alpha1.ReasonDeleting, deleteRules...)
}

func (r *Reconciler) traced(ctx context.Context, s *scope, span string, step func(context.Context, *scope) error) error {
	began := time.Now()
	err := step(ctx, s)
	if !errors.Is(err, storage.ErrZeroing) {
		r.Tracer.Did(ctx, telemetry.Work{Name: span, Object: s.volume, Phase: tracing.End, Began: began, Err: err, Place: r.NodeName})
	}
	return err
}

// checkDetached also counts attachments that are being deleted: their hosts may not be fenced yet.
func (r *Reconciler) checkDetached(ctx context.Context, s *scope) error {
	attachments, err := objects.Attachments(ctx, r.Client, v1alpha1.OriginalUID(s.volume))
	if err != nil || len(attachments) == 0 {
		return err
	}
	var names []string
	for _, a := range attachments {
		names = append(names, fmt.Sprintf("%s (node %s)", a.Name, a.Spec.NodeID))
	}
	return fmt.Errorf("%w: %s", errAttached, strings.Join(names, ", "))
}

func (r *Reconciler) unexport(ctx context.Context, s *scope) error {
	switch err := r.Exporter.Remove(ctx, s.volume); {
	case err == nil, errors.Is(err, export.ErrUnsupported) && !s.wasExported():
		return nil
	case errors.Is(err, export.ErrConnected):
		// No attachment is left, so DISTORT did not admit these hosts.
		return fmt.Errorf("waits for the export to be unused: %w", err)
	default:
		return fmt.Errorf("waits for the export to end: %w", err)
	}
}

func (r *Reconciler) deleteDevice(ctx context.Context, s *scope) error {
	ctx, cancel := context.WithTimeout(ctx, driverTimeout)
	defer cancel()
	v := s.volume
	driver, err := r.Drivers.For(v)
	if err != nil {
		return err
	}
	if err := r.checkNoDependants(ctx, s, driver); err != nil || s.kind.keepsData(v) {
		return err
	}
	switch err := driver.Delete(ctx, v); {
	case err == nil, errors.Is(err, storage.ErrZeroing), errors.Is(err, storage.ErrDependants), errors.Is(err, storage.ErrBlocked):
		return err
	case errors.Is(err, storage.ErrForeign) && !v.IsCarved():
		return nil // the drive was refused, so nothing was created on it
	case errors.Is(err, storage.ErrMissing) && reconcileutil.Abandoned(v):
		r.Recorder.Eventf(v, nil, corev1.EventTypeWarning, "DataAbandoned", "Delete",
			"Released volume %s without erasing it: %s is missing", medium.Name(v), s.place())
		return nil
	case unreachable(err):
		return fmt.Errorf("waits for the %s, to delete the volume: %w", model.StorageOf(v).Noun(), err)
	default:
		return fmt.Errorf("waits for the volume to be deleted: %w", err)
	}
}

// checkNoDependants waits for copies in progress, and for snapshots that hold the volume: its
// object keeps the drive, the claim and the capacity for them.
func (r *Reconciler) checkNoDependants(ctx context.Context, s *scope, driver storage.Driver) error {
	if f := r.countSnapshots(ctx, s); f != nil {
		return f.Err
	}
	names, err := objects.Awaiting(ctx, r.Client, v1alpha1.OriginalUID(s.volume))
	if !backend.Of(s.volume).SnapshotsOutliveDevice {
		names = append(names, s.snapshotNames()...)
	}
	if err != nil || len(names) == 0 {
		return err
	}
	// After a restart, this may be the only volume that attaches the drive to SPDK, or loads the key
	// of a dataset. Nothing can be copied until then.
	if _, err := driver.Find(ctx, s.volume); err != nil {
		log.FromContext(ctx).Info("the volume is not available to its snapshots and copies", "reason", err.Error())
	}
	return storage.Mark(storage.ErrDependants, fmt.Errorf("waits for its snapshots, and for volumes that are copied from it: %s", strings.Join(names, ", ")))
}

// checkNoSnapshotRemains keeps the object of a deleted volume as long as it has snapshots.
func (r *Reconciler) checkNoSnapshotRemains(ctx context.Context, s *scope) error {
	if !backend.Of(s.volume).SnapshotsOutliveDevice {
		return nil
	}
	if f := r.countSnapshots(ctx, s); f != nil {
		return f.Err
	}
	if len(s.snapshots) > 0 {
		return fmt.Errorf("%w: %s", errSnapshotsRemain, strings.Join(s.snapshotNames(), ", "))
	}
	return nil
}
