package volume

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/telemetry/metrics"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// recordEvents logs and counts what the reconcile changed, and records events for it.
func (r *Reconciler) recordEvents(ctx context.Context, s *scope) {
	v := s.volume
	reconcileutil.ReportRetained(r.Recorder, v, v.GetConditions())
	if s.exported != nil && len(s.exported.Changes) > 0 {
		log.FromContext(ctx).Info("export changed", "created", s.exported.Created, "changes", s.exported.Changes)
	}
	switch {
	case s.exported != nil && !s.wasExported():
		metrics.Provisioned(v.GetCreationTimestamp().Time)
	case s.exported != nil && s.exported.Repaired():
		metrics.Repaired()
	}
	r.reportNewAddress(s)
	r.recordAttempt(v, s.expansion, v1alpha1.ConditionResized, "Grow", fmt.Sprintf("Volume was expanded to %d bytes", s.device.SizeBytes))
	r.recordAttempt(v, s.modification, v1alpha1.ConditionModified, "Modify", "Volume was given "+describeAttributes(v))
	switch served, now := meta.IsStatusConditionTrue(v.GetConditions(), v1alpha1.ConditionExported), s.progress(); {
	case now == exported && !served:
		r.Recorder.Eventf(v, nil, corev1.EventTypeNormal, "Exported", "Export", "Volume of %d bytes on %s was exported by node %s", s.device.SizeBytes, s.place(), r.NodeName)
	case now != exported && served, now == failed && !v.IsFailed():
		r.warn(v, s.failure, "Export")
	}
}

// recordAttempt records an event for a change that succeeded, and one for each new reason why it did not.
func (r *Reconciler) recordAttempt(v v1alpha1.Slice, a *attempt, condition, action, done string) {
	switch before := meta.FindStatusCondition(v.GetConditions(), condition); {
	case a == nil:
	case a.failure == nil:
		r.Recorder.Eventf(v, nil, corev1.EventTypeNormal, condition, action, "%s", done)
	case a.failure.Retry == reconcileutil.Resume:
	case before == nil || before.Reason != a.failure.Reason || before.ObservedGeneration != v.GetGeneration():
		r.warn(v, a.failure, action)
	}
}

func (r *Reconciler) warn(v v1alpha1.Slice, f *reconcileutil.Failure, action string) {
	r.Recorder.Eventf(v, nil, corev1.EventTypeWarning, f.Reason, action, "%s", reconcileutil.Truncate(f.Error(), reconcileutil.MaxNote))
}
