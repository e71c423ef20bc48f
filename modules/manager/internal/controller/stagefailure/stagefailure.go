// Package stagefailure tells the owner of a claim that its pods have lost the volume, or need a restart.
// The node that notices it may write only to its own attachment, or to a mirror that it holds.
package stagefailure

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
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

// Reconciler records an event on the claim for each status.lastStageFailure and status.lastStageWarning.
type Reconciler struct {
	// Client reads from the cache.
	Client   client.Client
	Bindings *binding.Cache
	Recorder events.EventRecorder
}

// notice is an event that a node's report asks for. It is zero if there is no report.
type notice struct {
	reason, message string
	volume          v1alpha1.VolumeReference
}

// reports are those of the node that uses a volume.
type reports struct {
	volume  v1alpha1.VolumeReference
	node    string
	failure *v1alpha1.StageFailure
	warning *v1alpha1.StageWarning
}

// reportsOf reads an attachment or a mirror.
func reportsOf(o client.Object) reports {
	switch o := o.(type) {
	case *v1alpha1.NVMeVolumeAttachment:
		return reports{o.Spec.VolumeRef, o.Spec.NodeID, o.Status.LastStageFailure, o.Status.LastStageWarning}
	case v1alpha1.Slice:
		if v := model.Of(o); v.Holder != nil {
			return reports{o.GetReference(), v.Holder.NodeID, v.Mirror.Status.LastStageFailure, v.Mirror.Status.LastStageWarning}
		}
	}
	return reports{}
}

const timeFormat = "2006-01-02 15:04:05 MST"

func failureOf(o client.Object) notice {
	r := reportsOf(o)
	if r.failure == nil {
		return notice{}
	}
	return notice{reason: Reason, volume: r.volume, message: fmt.Sprintf(
		"The volume stopped working on node %s at %s: %s. Delete the pods there that started before then; their replacements get a working volume",
		r.node, r.failure.Time.UTC().Format(timeFormat), r.failure.Message)}
}

func warningOf(o client.Object) notice {
	r := reportsOf(o)
	if r.warning == nil {
		return notice{}
	}
	return notice{reason: ReasonRestartNeeded, volume: r.volume, message: fmt.Sprintf(
		"Node %s found at %s that the volume's pods need a restart: %s", r.node, r.warning.Time.UTC().Format(timeFormat), r.warning.Message)}
}

// SetupWithManager registers the reconciler. A manager that starts repeats the last reports, since it may have missed them.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	return errors.Join(
		r.watch(mgr, "stage-failure", &v1alpha1.NVMeVolumeAttachment{}, failureOf),
		r.watch(mgr, "mirror-stage-failure", &v1alpha1.VolumeMirror{}, failureOf),
		r.watch(mgr, "stage-warning", &v1alpha1.NVMeVolumeAttachment{}, warningOf),
		r.watch(mgr, "mirror-stage-warning", &v1alpha1.VolumeMirror{}, warningOf),
	)
}

// watch records an event whenever the notice of an object changes.
func (r *Reconciler) watch(mgr ctrl.Manager, name string, kind client.Object, noticeOf func(client.Object) notice) error {
	return ctrl.NewControllerManagedBy(mgr).Named(name).For(kind, builder.WithPredicates(predicate.Funcs{
		CreateFunc: func(e event.CreateEvent) bool { return noticeOf(e.Object) != notice{} },
		UpdateFunc: func(e event.UpdateEvent) bool { return noticeOf(e.ObjectOld) != noticeOf(e.ObjectNew) },
		DeleteFunc: func(event.DeleteEvent) bool { return false },
	})).Complete(reconcile.Func(func(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
		o := kind.DeepCopyObject().(client.Object)
		if err := r.Client.Get(ctx, request.NamespacedName, o); err != nil {
			return ctrl.Result{}, client.IgnoreNotFound(err)
		}
		return ctrl.Result{}, r.record(ctx, o, noticeOf(o))
	}))
}

func (r *Reconciler) record(ctx context.Context, reporter client.Object, n notice) error {
	if n.reason == "" {
		return nil
	}
	claims, err := r.claimsOf(ctx, reporter, n.volume)
	for _, claim := range claims {
		r.Recorder.Eventf(claim, nil, corev1.EventTypeWarning, n.reason, "Monitor", "%s", n.message)
	}
	return err
}

// claimsOf finds those of a client by its handle, whose object may be gone after a migration.
func (r *Reconciler) claimsOf(ctx context.Context, reporter client.Object, ref v1alpha1.VolumeReference) (claims []*corev1.ObjectReference, _ error) {
	if a, ok := reporter.(*v1alpha1.NVMeVolumeAttachment); ok && a.IsClient() {
		records, err := r.Bindings.Attaching(ctx, a.VolumeHandle())
		for _, record := range records {
			if record.Claim != nil {
				claims = append(claims, record.Claim.DeepCopy())
			}
		}
		return claims, err
	}
	volume := v1alpha1.NewSlice(ref.Kind)
	if volume == nil {
		return nil, nil
	}
	if err := r.Client.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, volume); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	return r.Bindings.Claims(ctx, volume)
}
