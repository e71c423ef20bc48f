// Package iolimits copies the limits of a volume to its attachments, where its nodes read them. It tells the owner of
// the claim when a node cannot enforce them.
package iolimits

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
	"github.com/distort-io/distort/modules/manager/internal/kube/attached"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

// Reason is that of the event.
const Reason = "IOLimitsNotEnforced"

const (
	// byVolume indexes attachments by attached.Name.
	byVolume = "attachedVolume"
	// reminder is how often the event is repeated. The API server keeps one for an hour.
	reminder = 50 * time.Minute
)

// Reconciler reconciles attachments.
type Reconciler struct {
	// Client reads from the cache.
	Client   client.Client
	Bindings *binding.Cache
	Recorder events.EventRecorder
}

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(ctx context.Context, mgr ctrl.Manager) error {
	err := mgr.GetFieldIndexer().IndexField(ctx, &v1alpha1.NVMeVolumeAttachment{}, byVolume, func(o client.Object) []string {
		return []string{attached.Name(o.(*v1alpha1.NVMeVolumeAttachment))}
	})
	if err != nil {
		return fmt.Errorf("index attachments by volume: %w", err)
	}
	b := ctrl.NewControllerManagedBy(mgr).Named("io-limits").For(&v1alpha1.NVMeVolumeAttachment{})
	limitsOf := func(o client.Object) v1alpha1.IOLimits { return v1alpha1.IOLimitsOf(o.(v1alpha1.Slice)) }
	for _, kind := range []client.Object{&v1alpha1.NVMePartition{}, &v1alpha1.Volume{}, &v1alpha1.VolumeMirror{}} {
		b = b.Watches(kind, handler.EnqueueRequestsFromMapFunc(r.attachments), builder.WithPredicates(predicate.Funcs{
			CreateFunc: func(e event.CreateEvent) bool { return limitsOf(e.Object) != v1alpha1.IOLimits{} },
			UpdateFunc: func(e event.UpdateEvent) bool { return limitsOf(e.ObjectOld) != limitsOf(e.ObjectNew) },
			DeleteFunc: func(event.DeleteEvent) bool { return false },
		}))
	}
	return b.Complete(r)
}

func (r *Reconciler) attachments(ctx context.Context, volume client.Object) (requests []ctrl.Request) {
	var list v1alpha1.NVMeVolumeAttachmentList
	if err := r.Client.List(ctx, &list, client.MatchingFields{byVolume: volume.GetName()}, client.UnsafeDisableDeepCopy); err != nil {
		log.FromContext(ctx).Error(err, "the limits of a volume do not reach its nodes", "volume", volume.GetName())
	}
	for i := range list.Items {
		requests = append(requests, ctrl.Request{NamespacedName: client.ObjectKeyFromObject(&list.Items[i])})
	}
	return requests
}

// Reconcile implements reconcile.Reconciler.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (none ctrl.Result, _ error) {
	base := &v1alpha1.NVMeVolumeAttachment{}
	if err := r.Client.Get(ctx, request.NamespacedName, base, client.UnsafeDisableDeepCopy); err != nil || v1alpha1.Deleting(base) {
		return none, client.IgnoreNotFound(err)
	}
	volume, err := attached.Volume(ctx, r.Client, base)
	if volume == nil {
		return none, err
	}
	wanted := v1alpha1.IOLimitsOf(volume)
	if has, _ := base.IOLimits(); has != wanted {
		a := base.DeepCopy()
		a.SetIOLimits(wanted)
		return none, write.IgnoreLost(write.Patch(ctx, r.Client, a, base))
	}
	if base.Status.IOLimitsError == "" || wanted == (v1alpha1.IOLimits{}) {
		return none, nil
	}
	claims, err := r.Bindings.Claims(ctx, volume)
	if err != nil {
		return none, err
	}
	for _, claim := range claims {
		r.Recorder.Eventf(claim, nil, corev1.EventTypeWarning, Reason, "Limit", "Node %s does not limit the I/O of the volume: %s", base.Spec.NodeID, base.Status.IOLimitsError)
	}
	return ctrl.Result{RequeueAfter: reminder}, nil
}
