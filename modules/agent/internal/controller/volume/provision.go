package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/telemetry"
	"github.com/distort-io/distort/modules/agent/internal/telemetry/metrics"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

var provisionRules = []reconcileutil.Rule{
	{Is: storage.ErrZeroing, Reason: v1alpha1.ReasonZeroing, Retry: reconcileutil.Resume},
	{Is: errHandleUnknown, Reason: v1alpha1.ReasonHandleUnknown, Retry: reconcileutil.OnEvent},
	{Is: errDuplicate, Reason: v1alpha1.ReasonDuplicateObject, Retry: reconcileutil.Poll},
	{Is: storage.ErrLost, Reason: v1alpha1.ReasonDataLoss, Retry: reconcileutil.Terminal},
	{Is: objects.ErrSourceGone, Reason: v1alpha1.ReasonSourceGone, Retry: reconcileutil.Terminal},
	// Usually the cache is only a moment behind.
	{Is: objects.ErrSourceNotReady, Reason: v1alpha1.ReasonSourceNotReady, Retry: reconcileutil.Backoff},
}

var exportRules = []reconcileutil.Rule{
	{Is: export.ErrNoPortal, Reason: v1alpha1.ReasonNoPortal, Retry: reconcileutil.Poll},
	{Is: export.ErrUnsupported, Reason: v1alpha1.ReasonNoPortal, Retry: reconcileutil.Poll},
	{Is: export.ErrDeviceInUse, Retry: reconcileutil.Poll},
	{Is: export.ErrGone, Reason: v1alpha1.ReasonDeleting, Retry: reconcileutil.OnEvent},
	{Is: export.ErrInvalid, Retry: reconcileutil.Terminal},
}

func provisionFailure(s *scope, err error) *reconcileutil.Failure {
	if errors.Is(err, storage.ErrLost) {
		err = fmt.Errorf("the volume will not be recreated: %w", err)
	}
	return reconcileutil.Classify(err, v1alpha1.ConditionProvisioned, v1alpha1.ReasonCarveFailed, slices.Concat(provisionRules, s.kind.provisionRules())...)
}

// supported finds the driver, and refuses what this agent cannot do before anything is touched.
func (r *Reconciler) supported(_ context.Context, s *scope) *reconcileutil.Failure {
	var err error
	if s.driver, err = r.Drivers.For(s.volume); err == nil {
		err = s.kind.validate(s.volume)
	}
	return provisionFailure(s, err)
}

// ensureDevice finds the recorded device or that of a restored volume, or else creates one.
func (r *Reconciler) ensureDevice(ctx context.Context, s *scope) *reconcileutil.Failure {
	ctx, cancel := context.WithTimeout(ctx, driverTimeout)
	defer cancel()
	var err error
	if v1alpha1.MayHoldData(s.volume) {
		if s.device, err = s.driver.Find(ctx, s.volume); s.device.ID != "" {
			if retired := r.checkNotRetired(ctx, s.volume); retired != nil {
				s.device, err = storage.Device{}, retired
			}
		}
		s.filesystem = restoredFormat(s.volume)
		return provisionFailure(s, err)
	}
	began := time.Now()
	s.device, err = r.create(ctx, s)
	if !errors.Is(err, storage.ErrZeroing) && !unreachable(err) {
		metrics.Created(began, err)
		r.Tracer.Did(ctx, telemetry.Work{Name: "carve", Object: s.volume, Phase: tracing.Begin, Began: began, Err: err, Place: s.tracedPlace()})
	}
	return provisionFailure(s, err)
}

// unreachable reports whether a driver could not get to the volume's drive or pool.
func unreachable(err error) bool {
	return errors.Is(err, storage.ErrMissing) || errors.Is(err, storage.ErrUnavailable)
}

func (r *Reconciler) create(ctx context.Context, s *scope) (storage.Device, error) {
	if s.volume.GetSource() == (v1alpha1.VolumeSource{}) {
		return s.driver.Create(ctx, s.volume, nil)
	}
	from, err := objects.SourceOf(ctx, r.Client, s.volume)
	if err != nil {
		return storage.Device{}, err
	}
	s.filesystem = from.Filesystem
	return s.driver.Create(ctx, s.volume, &from)
}

// countSnapshots sums the capacity that the volume's snapshots take of its drive.
func (r *Reconciler) countSnapshots(ctx context.Context, s *scope) *reconcileutil.Failure {
	if !backend.Of(s.volume).SnapshotsHoldVolume {
		return nil
	}
	var err error
	if s.snapshots, err = objects.Snapshots(ctx, r.Client, v1alpha1.OriginalUID(s.volume)); err != nil {
		return reconcileutil.Classify(err, v1alpha1.ConditionExported, v1alpha1.ReasonExportFailed)
	}
	s.snapshotBytes = new(int64)
	for i := range s.snapshots {
		*s.snapshotBytes += s.snapshots[i].Status.Size
	}
	if counter, shares := s.driver.(storage.SnapshotCounter); shares && len(s.snapshots) > 0 {
		ctx, cancel := context.WithTimeout(ctx, driverTimeout)
		defer cancel()
		if bytes, err := counter.SnapshotBytes(ctx, s.volume); err != nil {
			log.FromContext(ctx).Error(err, "the snapshots count with their whole size")
		} else {
			s.snapshotBytes = &bytes
		}
	}
	return nil
}

// export makes the export match the desired state.
func (r *Reconciler) export(ctx context.Context, s *scope) *reconcileutil.Failure {
	began := time.Now()
	outcome, err := r.Exporter.Ensure(ctx, s.volume, s.device.Path)
	if err != nil && !errors.Is(err, export.ErrGone) || len(outcome.Changes) > 0 && !outcome.Readmitted {
		r.Tracer.Did(ctx, telemetry.Work{
			Name: "export", Object: s.volume, Phase: tracing.Begin, Late: s.wasExported(), Began: began, Err: err, Changes: outcome.Changes, Place: r.NodeName,
		})
	}
	if err == nil {
		s.exported = &outcome
	}
	return reconcileutil.Classify(err, v1alpha1.ConditionExported, v1alpha1.ReasonExportFailed, exportRules...)
}
