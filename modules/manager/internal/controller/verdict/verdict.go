// Package verdict puts what package explain says of a volume that stays broken on the
// volume's own object. One that is well, or is mended soon, costs no write.
package verdict

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

// grace is how long a boundary may be broken before that is written.
const grace = 30 * time.Second

// reasons name the boundaries that DISTORT's own objects show.
var reasons = map[explain.Boundary]string{
	explain.Placement: v1alpha1.ReasonPlacement, explain.Storage: v1alpha1.ReasonStorage,
	explain.Export: v1alpha1.ReasonExport, explain.Access: v1alpha1.ReasonAccess,
}

// Reconciler keeps status.verdict of volumes and of their replicas.
type Reconciler struct {
	// Client reads from the cache.
	Client   client.Client
	Bindings *binding.Cache
	// Namespace is the driver's.
	Namespace string
	Clock     func() time.Time
}

// Reconcile implements reconcile.TypedReconciler.
func (r *Reconciler) Reconcile(ctx context.Context, ref v1alpha1.VolumeReference) (ctrl.Result, error) {
	s := v1alpha1.NewSlice(ref.Kind)
	if s == nil {
		return ctrl.Result{}, nil
	}
	if err := r.Client.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, s); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	snapshot, err := (&gather.Gatherer{Reader: r.Client, Namespace: r.Namespace, Now: r.Clock}).Slice(ctx, s)
	if err != nil {
		return ctrl.Result{}, err
	}
	// Its time is that of another host; condition Ready has this manager's own word.
	snapshot.Lease = nil
	want := conditionOf(explain.Explain(snapshot).Finding)
	base, have := s.DeepCopyObject().(client.Object), field(s)
	var result ctrl.Result
	switch {
	case want == nil:
		if want, err = r.unbound(ctx, s); err != nil {
			return result, err
		}
		if want != nil && snapshot.Now.Before(want.LastTransitionTime.Time) {
			want, result.RequeueAfter = nil, want.LastTransitionTime.Sub(snapshot.Now)
		}
	case *have == nil:
		if left := want.LastTransitionTime.Add(grace).Sub(snapshot.Now); left > 0 {
			return ctrl.Result{RequeueAfter: left}, nil
		}
	}
	if equality.Semantic.DeepEqual(want, *have) {
		return result, nil
	}
	*have = want
	// A conflict is tried again: not every change of a volume wakes this.
	if err := client.IgnoreNotFound(write.Status(ctx, r.Client, s, base)); err != nil {
		return ctrl.Result{}, err
	}
	return result, nil
}

// conditionOf is nil unless a condition of some object says that something is broken.
func conditionOf(f explain.Finding) *metav1.Condition {
	if f.State != explain.Broken || len(f.Evidence) == 0 || f.Evidence[0].Since == nil {
		return nil
	}
	return &metav1.Condition{
		Type: v1alpha1.ConditionBroken, Status: metav1.ConditionTrue, Reason: reasons[f.Boundary],
		Message: fmt.Sprintf("%s; next, for the %s: %s", f.Message, f.Owner, f.Next), LastTransitionTime: metav1.NewTime(*f.Evidence[0].Since),
	}
}

func field(s v1alpha1.Slice) **metav1.Condition {
	if m := model.Of(s).Mirror; m != nil {
		return &m.Status.Verdict
	}
	if v, ok := s.(*v1alpha1.Volume); ok {
		return &v.Status.Verdict
	}
	return &s.(*v1alpha1.NVMePartition).Status.Verdict
}
