package snapshot

import (
	"context"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/backoff"
	"github.com/distort-io/distort/modules/agent/internal/jitter"
	"github.com/distort-io/distort/modules/agent/internal/volume"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// concurrency is how many snapshots are worked on at once. Changes of one pool queue
// up behind its lock.
const concurrency = 8

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	if r.Delay == nil {
		r.Delay = jitter.HalfToFull(time.Minute)
	}
	if err := r.validate(); err != nil {
		return err
	}
	return ctrl.NewControllerManagedBy(mgr).
		Named("snapshot").
		// Our own status patches do not wake us; a deletion raises the generation.
		For(&v1alpha1.Snapshot{}, builder.WithPredicates(predicate.Or(predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{}))).
		Watches(&v1alpha1.Volume{}, handler.EnqueueRequestsFromMapFunc(r.ofVolume), builder.WithPredicates(volume.MadeOrGone())).
		Watches(&v1alpha1.NVMePartition{}, handler.EnqueueRequestsFromMapFunc(r.ofVolume), builder.WithPredicates(volume.MadeOrGone())).
		WithOptions(controller.Options{MaxConcurrentReconciles: concurrency, RateLimiter: backoff.New()}).
		Complete(r)
}

// ofVolume wakes the snapshots that may wait for a volume: to be taken of it, or to go
// once it is made of them.
func (r *Reconciler) ofVolume(ctx context.Context, o client.Object) []reconcile.Request {
	all, err := volume.Snapshots(ctx, r.Client, o.GetUID())
	if err != nil {
		return nil
	}
	var out []reconcile.Request
	for i := range all {
		out = append(out, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&all[i])})
	}
	if restored := o.(v1alpha1.Slice).GetSource().Snapshot; restored != nil {
		out = append(out, reconcile.Request{NamespacedName: client.ObjectKey{Name: restored.Name}})
	}
	return out
}
