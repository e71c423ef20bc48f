// Package stagefailure tells the owner of a claim that its pods have lost the volume. The node that
// notices it may write only to its own attachment.
package stagefailure

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
)

// Reason is that of the event.
const Reason = "VolumeFailedOnNode"

// Reconciler records an event on the claim for each status.lastStageFailure of an attachment.
type Reconciler struct {
	// Client reads from the cache.
	Client   client.Client
	Bindings *binding.Cache
	Recorder events.EventRecorder
}

func failureOf(o client.Object) *v1alpha1.StageFailure {
	return o.(*v1alpha1.NVMeVolumeAttachment).Status.LastStageFailure
}

// SetupWithManager registers the reconciler. A manager that starts repeats the last failures, since it may have missed them.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(mgr).Named("stage-failure").
		For(&v1alpha1.NVMeVolumeAttachment{}, builder.WithPredicates(predicate.Funcs{
			CreateFunc: func(e event.CreateEvent) bool { return failureOf(e.Object) != nil },
			UpdateFunc: func(e event.UpdateEvent) bool {
				return !equality.Semantic.DeepEqual(failureOf(e.ObjectOld), failureOf(e.ObjectNew))
			},
			DeleteFunc: func(event.DeleteEvent) bool { return false },
		})).Complete(r)
}

// Reconcile implements reconcile.Reconciler.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	a := &v1alpha1.NVMeVolumeAttachment{}
	if err := r.Client.Get(ctx, request.NamespacedName, a); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	ref, failure := a.Spec.VolumeRef, failureOf(a)
	volume := v1alpha1.NewSlice(ref.Kind)
	if failure == nil || volume == nil {
		return ctrl.Result{}, nil
	}
	if err := r.Client.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, volume); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	claims, err := r.Bindings.Claims(ctx, volume)
	for _, claim := range claims {
		r.Recorder.Eventf(claim, nil, corev1.EventTypeWarning, Reason, "Monitor",
			"The volume stopped working on node %s at %s: %s. Delete the pods there that started before then; their replacements get a working volume",
			a.Spec.NodeID, failure.Time.UTC().Format("2006-01-02 15:04:05 MST"), failure.Message)
	}
	return ctrl.Result{}, err
}
