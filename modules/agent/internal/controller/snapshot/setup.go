package snapshot

import (
	"context"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// concurrency is how many snapshots are worked on at once. Changes of one pool queue
// up behind its lock.
const concurrency = 8

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(mgr).
		Named("snapshot").
		// Our own status patches do not wake us; a deletion raises the generation.
		For(&v1alpha1.Snapshot{}, builder.WithPredicates(predicate.Or(predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{}))).
		Watches(&v1alpha1.Volume{}, handler.EnqueueRequestsFromMapFunc(r.ofVolume), builder.WithPredicates(objects.CreatedOrDeleted())).
		Watches(&v1alpha1.NVMePartition{}, handler.EnqueueRequestsFromMapFunc(r.ofVolume), builder.WithPredicates(objects.CreatedOrDeleted())).
		WithOptions(reconcileutil.Options(concurrency)).
		Complete(r)
}

// ofVolume enqueues the snapshots that wait for a volume: its own, and the one that it is restored from.
func (r *Reconciler) ofVolume(ctx context.Context, o client.Object) []reconcile.Request {
	all, err := objects.Snapshots(ctx, r.Client, v1alpha1.OriginalUID(o))
	if err != nil {
		return nil
	}
	out := reconcileutil.Requests(all, nil)
	if restored := o.(v1alpha1.Slice).GetSource().Snapshot; restored != nil {
		out = append(out, reconcile.Request{NamespacedName: client.ObjectKey{Name: restored.Name}})
	}
	return out
}
