package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/telemetry"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

var expandRules = []reconcileutil.Rule{
	{Is: storage.ErrZeroing, Reason: v1alpha1.ReasonZeroing, Retry: reconcileutil.Resume},
	{Is: storage.ErrForeign, Retry: reconcileutil.Terminal},
	{Is: storage.ErrDamaged, Retry: reconcileutil.Terminal},
	{Is: storage.ErrInvalid, Retry: reconcileutil.Terminal},
}

// expand makes the device as large as the spec asks, and announces the size to the hosts. It never
// ends the reconcile: a volume that cannot expand stays exported as it is.
func (r *Reconciler) expand(ctx context.Context, s *scope) *reconcileutil.Failure {
	if s.volume.IsImported() || s.device.SizeBytes >= s.volume.GetSize() && !sizeUnannounced(s) {
		return nil
	}
	began := time.Now()
	err := expandDevice(ctx, s)
	if err == nil {
		err = r.announceSize(ctx, s)
	}
	if !errors.Is(err, storage.ErrZeroing) {
		r.Tracer.Did(ctx, telemetry.Work{Name: "grow", Object: s.volume, Phase: tracing.Resize(s.volume.GetSize()), Began: began, Err: err, Place: s.tracedPlace()})
	}
	s.expansion = &attempt{reconcileutil.Classify(err, v1alpha1.ConditionResized, v1alpha1.ReasonResizeFailed, slices.Concat(expandRules, s.kind.expandRules())...)}
	return nil
}

// sizeUnannounced reports whether hosts may still see an older size. The size that a target serves
// cannot be read, so this goes by the status; announcing a size twice does no harm.
func sizeUnannounced(s *scope) bool {
	c := meta.FindStatusCondition(s.volume.GetConditions(), v1alpha1.ConditionResized)
	return s.volume.IsCarved() && (s.volume.GetActualSize() != s.device.SizeBytes || c != nil && c.Reason == v1alpha1.ReasonResizeFailed)
}

func expandDevice(ctx context.Context, s *scope) error {
	if s.device.SizeBytes >= s.volume.GetSize() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, driverTimeout)
	defer cancel()
	size, err := s.driver.Expand(ctx, s.volume)
	if err == nil {
		s.device.SizeBytes = size
	}
	return err
}

// announceSize has the target read the device's size, and then verifies the device.
func (r *Reconciler) announceSize(ctx context.Context, s *scope) error {
	if err := r.Exporter.Revalidate(ctx, s.volume); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, targetTimeout)
	defer cancel()
	now, err := s.driver.Find(ctx, s.volume)
	if err != nil {
		return fmt.Errorf("read the size back: %w", err)
	}
	if now.SizeBytes != s.device.SizeBytes || now.Path != s.device.Path {
		return fmt.Errorf("read the size back: %s has %d bytes, want %d bytes at %s", now.Path, now.SizeBytes, s.device.SizeBytes, s.device.Path)
	}
	return s.kind.expanded(ctx)
}
