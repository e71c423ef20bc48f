package partition

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/agent/internal/telemetry"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// limit gives a logical volume the rate limits that its spec asks for by now. It comes
// after export, since SPDK keeps those of a volume that nobody has open for ever. As
// grow, it never ends the pass.
func (r *Reconciler) limit(ctx context.Context, s *scope) error {
	if s.lvols == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, targetTimeout)
	defer cancel()
	p, began := s.partition, time.Now()
	err := s.lvols.Limit(ctx, s.slice.UUID, p.Spec.RateLimits)
	if err == nil && p.Status.RateLimits == p.Spec.RateLimits && !meta.IsStatusConditionFalse(p.Status.Conditions, v1alpha1.ConditionModified) {
		return nil
	}
	r.Tracer.Did(telemetry.Work{Name: "modify", Object: p, Phase: tracing.Begin, Late: s.recorded(), Began: began, Err: err, Place: s.drive.Serial})
	s.limits = &attempt{}
	if err != nil {
		s.limits.failure = &failure{v1alpha1.ConditionModified, v1alpha1.ReasonModifyFailed, tryAgain, err}
	}
	return nil
}

// limited says in words which limits are in force.
func limited(l v1alpha1.RateLimits) string {
	return fmt.Sprintf("%d operations, %d MiB in all, %d MiB read and %d MiB written in a second (0 is no limit)",
		l.ReadWriteIOPS, l.ReadWriteMiBps, l.ReadMiBps, l.WriteMiBps)
}
