package volume

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/telemetry"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// modify gives the device the attributes of the spec. Like expand, it never ends the reconcile.
func (r *Reconciler) modify(ctx context.Context, s *scope) *reconcileutil.Failure {
	modifier, ok := s.driver.(storage.Modifier)
	if !ok {
		return nil
	}
	wanted := s.volume.GetAttributes()
	var err error
	drifted := s.device.Attributes != wanted
	if drifted {
		ctx, cancel := context.WithTimeout(ctx, modifyTimeout)
		defer cancel()
		began := time.Now()
		if err = modifier.Modify(ctx, s.volume, s.device); err == nil {
			s.device.Attributes = wanted
		}
		r.Tracer.Did(ctx, telemetry.Work{Name: "modify", Object: s.volume, Phase: tracing.Begin, Late: s.volume.IsCarved(), Began: began, Err: err, Place: s.tracedPlace()})
	}
	// The status lags if the spec has changed, even if an agent that crashed has already applied the
	// change. Attributes that a new device was created with are no modification.
	lags := s.volume.GetActualAttributes() != wanted && (drifted || s.volume.IsCarved())
	if err == nil && !lags && !meta.IsStatusConditionFalse(s.volume.GetConditions(), v1alpha1.ConditionModified) {
		return nil
	}
	s.modification = &attempt{reconcileutil.Classify(err, v1alpha1.ConditionModified, v1alpha1.ReasonModifyFailed,
		reconcileutil.Rule{Is: storage.ErrInvalid, Reason: v1alpha1.ReasonModifyRefused, Retry: reconcileutil.Terminal})}
	return nil
}

// modifyTimeout bounds one change of attributes.
const modifyTimeout = 2 * time.Minute

// describeAttributes says in words what a successful modification has set.
func describeAttributes(v v1alpha1.Slice) string {
	a := v.GetAttributes()
	if backend.Of(v).Target != v1alpha1.BackendSPDK {
		return "compression " + cmp.Or(a.Compression, "unchanged")
	}
	l := a.RateLimits
	return fmt.Sprintf("limits of %d operations, %d MiB in all, %d MiB read and %d MiB written in a second (0 is no limit)",
		l.ReadWriteIOPS, l.ReadWriteMiBps, l.ReadMiBps, l.WriteMiBps)
}
