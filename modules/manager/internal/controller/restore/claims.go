package restore

import (
	"context"
	"fmt"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

// ReasonRestoredVolumeUnused is that of the event on a claim that has not got its restored volume.
const ReasonRestoredVolumeUnused = "RestoredVolumeUnused"

// Claims copies the binding of each volume into its annotations, from where it gets into the label on the medium.
// Until a restored volume is bound, it warns its former claim, if that has got another volume.
type Claims struct {
	// Client reads from the cache.
	Client   client.Client
	Bindings *binding.Cache
	Recorder events.EventRecorder
}

// byAwaited indexes the volumes that await a claim by their handle and by their former claim.
const byAwaited = "awaitedClaim"

func awaited(o client.Object) []string {
	s := o.(v1alpha1.Slice)
	if !v1alpha1.AwaitsClaim(s) || v1alpha1.Deleting(s) {
		return nil
	}
	return []string{model.HandleOf(s).String(), s.GetAnnotations()[v1alpha1.RequestedByAnnotation]}
}

// SetupWithManager registers the reconciler.
func (r *Claims) SetupWithManager(ctx context.Context, mgr ctrl.Manager) error {
	b := builder.TypedControllerManagedBy[handle.Handle](mgr).Named("restored-claims")
	for _, kind := range []client.Object{&v1alpha1.NVMePartition{}, &v1alpha1.Volume{}, &v1alpha1.VolumeMirror{}} {
		if err := mgr.GetFieldIndexer().IndexField(ctx, kind, byAwaited, awaited); err != nil {
			return fmt.Errorf("index the volumes that await a claim: %w", err)
		}
		b = b.Watches(kind, itself, builder.WithPredicates(predicate.Or(
			predicate.NewPredicateFuncs(func(o client.Object) bool { return awaited(o) != nil }), predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{})))
	}
	return b.Watches(&corev1.PersistentVolume{}, handler.TypedEnqueueRequestsFromMapFunc(r.ofPersistentVolume)).Complete(r)
}

func (r *Claims) ofPersistentVolume(ctx context.Context, o client.Object) (requests []handle.Handle) {
	pv := o.(*binding.Record)
	if !pv.Bound || pv.Handle == (handle.Handle{}) {
		return nil
	}
	// A volume that was migrated has a mirror of the same name.
	requests = append(request(pv.Handle), handle.Handle{Kind: handle.VolumeMirror, Name: pv.Handle.Name})
	for _, key := range []string{pv.Handle.String(), pv.BoundTo()} {
		all, err := gather.Objects(ctx, r.Client, client.MatchingFields{byAwaited: key})
		if err != nil {
			log.FromContext(ctx).Error(err, "the restored volumes of a claim are not checked", "claim", pv.BoundTo())
		}
		for _, s := range all {
			requests = append(requests, request(v1alpha1.HandleOf(s))...)
		}
	}
	return requests
}

// Reconcile implements reconcile.TypedReconciler.
func (r *Claims) Reconcile(ctx context.Context, h handle.Handle) (ctrl.Result, error) {
	s := v1alpha1.NewSlice(v1alpha1.VolumeKind(h.Kind))
	if s == nil {
		return ctrl.Result{}, nil
	}
	if err := r.Client.Get(ctx, client.ObjectKey{Namespace: h.Namespace, Name: h.Name}, s, client.UnsafeDisableDeepCopy); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if _, replica := v1alpha1.ReplicaOf(s); replica || v1alpha1.Deleting(s) {
		return ctrl.Result{}, nil
	}
	pv, err := r.Bindings.Bound(ctx, s)
	if err != nil {
		return ctrl.Result{}, err
	} else if pv == nil {
		return ctrl.Result{}, r.warn(ctx, s)
	}
	annotations := labels.Merge(s.GetAnnotations(), pv.Annotations(s))
	if v1alpha1.AwaitsClaim(s) {
		annotations[v1alpha1.BoundAnnotation] = string(s.GetUID())
	}
	if maps.Equal(annotations, s.GetAnnotations()) {
		return ctrl.Result{}, nil
	}
	changed := s.DeepCopyObject().(client.Object)
	changed.SetAnnotations(annotations)
	if err = write.Patch(ctx, r.Client, changed, s); apierrors.IsConflict(err) {
		return ctrl.Result{RequeueAfter: conflictPause}, nil // a change of the status brings no call
	}
	return ctrl.Result{}, client.IgnoreNotFound(err)
}

const conflictPause = 200 * time.Millisecond

func (r *Claims) warn(ctx context.Context, s v1alpha1.Slice) error {
	claim := s.GetAnnotations()[v1alpha1.RequestedByAnnotation]
	if handles, err := r.Bindings.Handles(ctx, s); err != nil || claim == "" || binding.Matches(handles, s) || !binding.Recoverable(s) {
		return err
	}
	others, err := r.Bindings.OfClaim(ctx, claim)
	for _, pv := range others {
		r.Recorder.Eventf(pv.Claim.DeepCopy(), nil, corev1.EventTypeWarning, ReasonRestoredVolumeUnused, "Restore",
			"This claim is bound to %s, but its earlier volume %s was restored from a backup. To use that one, run "+
				"kubectl distort recover --apply %[2]s, and then delete the claim and create it again", pv.Name, s.GetName())
	}
	return err
}
