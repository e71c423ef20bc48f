// Package record copies to the storage node what must outlive the objects of its volumes: their binding into the label on
// the medium, and the progress of replicas into the node's history. Each has its own queue, so that no volume waits for them.
package record

import (
	"context"
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/history"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// timeout bounds the change of one label.
const timeout = 2 * time.Minute

// Reconciler has both controllers. All fields but History are required.
type Reconciler struct {
	// Client reads from a cache that holds only this node's objects.
	Client  client.Client
	Drivers storage.Registry
	History *history.History
	// Started is closed when every volume was reconciled once.
	Started <-chan struct{}
}

// SetupWithManager registers the controllers.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	exportChanged := predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool { return exported(e.ObjectOld) != exported(e.ObjectNew) }}
	changed := builder.WithPredicates(predicate.Or(predicate.AnnotationChangedPredicate{}, exportChanged))
	add := func(name string, do func(context.Context, v1alpha1.Slice) error) error {
		return ctrl.NewControllerManagedBy(mgr).Named(name).
			Watches(&v1alpha1.NVMePartition{}, &handler.EnqueueRequestForObject{}, changed).
			Watches(&v1alpha1.Volume{}, &handler.EnqueueRequestForObject{}, changed).
			WithOptions(reconcileutil.Options(2)).Complete(r.forVolume(do))
	}
	return errors.Join(add("label", r.Relabel), add("history", r.remember))
}

func exported(o client.Object) bool {
	return meta.IsStatusConditionTrue(o.(v1alpha1.Slice).GetConditions(), v1alpha1.ConditionExported)
}

func (r *Reconciler) forVolume(do func(context.Context, v1alpha1.Slice) error) reconcile.Func {
	return func(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
		var v v1alpha1.Slice = &v1alpha1.Volume{}
		if req.Namespace != "" {
			v = &v1alpha1.NVMePartition{}
		}
		if err := r.Client.Get(ctx, req.NamespacedName, v); err != nil || v1alpha1.Deleting(v) || v1alpha1.Moving(v) {
			return reconcile.Result{}, client.IgnoreNotFound(err)
		}
		return reconcileutil.RequeueOnConflict(reconcile.Result{}, do(ctx, v))
	}
}

// Relabel writes the binding of a volume into its label.
func (r *Reconciler) Relabel(ctx context.Context, v v1alpha1.Slice) error {
	if medium.BindingOf(v) == nil || !exported(v) || v.IsImported() {
		return nil
	}
	if err := export.Await(ctx, r.Started); err != nil {
		return err
	}
	driver, err := r.Drivers.For(v)
	if labeler, ok := driver.(storage.Labeler); ok {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		_, err = labeler.Relabel(ctx, v)
	}
	return err
}

// remember patches under the resourceVersion, so that a cache which is behind does not count as a rollback.
func (r *Reconciler) remember(ctx context.Context, v v1alpha1.Slice) error {
	known, rolledBack := r.History.RolledBack(v)
	if !rolledBack {
		return r.History.Follow(v)
	}
	base := v.DeepCopyObject().(client.Object)
	v1alpha1.SetTimeIn(v, v1alpha1.RolledBackAnnotation, known)
	return client.IgnoreNotFound(r.Client.Patch(ctx, v, client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{})))
}
