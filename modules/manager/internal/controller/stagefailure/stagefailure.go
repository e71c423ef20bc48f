// Package stagefailure tells the owner of a claim that its pods have lost the volume, or need a restart.
// The node that notices it may write only to its own attachment, or to a mirror that it holds.
package stagefailure

import (
	"context"
	"errors"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
)

// The reasons of the events.
const (
	Reason = "VolumeFailedOnNode"
	// ReasonRestartNeeded is for a volume that still works.
	ReasonRestartNeeded = "PodRestartNeeded"
)

// Reconciler records an event on the claim for each status.lastStageFailure.
type Reconciler struct {
	// Client reads from the cache.
	Client   client.Client
	Bindings *binding.Cache
	Recorder events.EventRecorder
}

// failureOf returns the last failure of an attachment or a mirror, or nil.
func failureOf(o client.Object) (failure *v1alpha1.StageFailure, volume v1alpha1.VolumeReference, node string) {
	switch o := o.(type) {
	case *v1alpha1.NVMeVolumeAttachment:
		return o.Status.LastStageFailure, o.Spec.VolumeRef, o.Spec.NodeID
	case v1alpha1.Slice:
		if v := model.Of(o); v.Holder != nil {
			return v.Mirror.Status.LastStageFailure, o.GetReference(), v.Holder.NodeID
		}
	}
	return nil, volume, ""
}

// SetupWithManager registers the reconciler. A manager that starts repeats the last failures, since it may have missed them.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) (err error) {
	changed := func(before, after client.Object) bool {
		old, _, _ := failureOf(before)
		now, _, _ := failureOf(after)
		return !equality.Semantic.DeepEqual(old, now)
	}
	for name, kind := range map[string]client.Object{"stage-failure": &v1alpha1.NVMeVolumeAttachment{}, "mirror-stage-failure": &v1alpha1.VolumeMirror{}} {
		err = errors.Join(err, ctrl.NewControllerManagedBy(mgr).Named(name).For(kind, builder.WithPredicates(predicate.Funcs{
			CreateFunc: func(e event.CreateEvent) bool { return changed(nil, e.Object) },
			UpdateFunc: func(e event.UpdateEvent) bool { return changed(e.ObjectOld, e.ObjectNew) },
			DeleteFunc: func(event.DeleteEvent) bool { return false },
		})).Complete(reconcile.Func(func(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
			return ctrl.Result{}, r.report(ctx, request.NamespacedName, kind.DeepCopyObject().(client.Object))
		})))
	}
	return err
}

func (r *Reconciler) report(ctx context.Context, key client.ObjectKey, o client.Object) error {
	if err := r.Client.Get(ctx, key, o); err != nil {
		return client.IgnoreNotFound(err)
	}
	failure, ref, node := failureOf(o)
	volume := v1alpha1.NewSlice(ref.Kind)
	if failure == nil || volume == nil {
		return nil
	}
	if err := r.Client.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, volume); err != nil {
		return client.IgnoreNotFound(err)
	}
	claims, err := r.Bindings.Claims(ctx, volume)
	noticed := failure.Time.UTC().Format("2006-01-02 15:04:05 MST")
	for _, claim := range claims {
		if failure.StillWorks {
			r.Recorder.Eventf(claim, nil, corev1.EventTypeWarning, ReasonRestartNeeded, "Monitor",
				"The pods on node %s that started before %s need a restart: %s", node, noticed, failure.Message)
			continue
		}
		r.Recorder.Eventf(claim, nil, corev1.EventTypeWarning, Reason, "Monitor",
			"The volume stopped working on node %s at %s: %s. Delete the pods there that started before then; their replacements get a working volume",
			node, noticed, failure.Message)
	}
	return err
}
