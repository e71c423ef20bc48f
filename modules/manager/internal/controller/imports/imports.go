// Package imports gives each VolumeImport the Volume that stands for its dataset, tells
// what distort-agent found, and takes the Volume away before the import goes.
package imports

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

// Reconciler reconciles VolumeImports.
type Reconciler struct {
	Client client.Client
	// Live reads past the cache: an import must not go while its Volume is on the way there.
	Live client.Reader
}

// Indexes of imports.
const (
	byVolume = "volume"
	byOwner  = "spec.ownerNode"
)

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(ctx context.Context, mgr ctrl.Manager) error {
	for index, key := range map[string]func(*v1alpha1.VolumeImport) string{
		byVolume: volumeName, byOwner: func(i *v1alpha1.VolumeImport) string { return i.Spec.OwnerNode },
	} {
		keys := func(o client.Object) []string { return []string{key(o.(*v1alpha1.VolumeImport))} }
		if err := mgr.GetFieldIndexer().IndexField(ctx, &v1alpha1.VolumeImport{}, index, keys); err != nil {
			return fmt.Errorf("index imports by %s: %w", index, err)
		}
	}
	return ctrl.NewControllerManagedBy(mgr).Named("imports").For(&v1alpha1.VolumeImport{}).
		Watches(&v1alpha1.Volume{}, r.naming(byVolume)).
		Watches(&v1alpha1.StorageNode{}, r.naming(byOwner), builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Complete(r)
}

// naming wakes the imports that have an object's name in the index.
func (r *Reconciler) naming(index string) handler.EventHandler {
	return handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, o client.Object) []ctrl.Request {
		var all v1alpha1.VolumeImportList
		if err := r.Client.List(ctx, &all, client.MatchingFields{index: o.GetName()}); err != nil {
			log.FromContext(ctx).Error(err, "imports are not woken", "index", index)
		}
		var out []ctrl.Request
		for i := range all.Items {
			out = append(out, ctrl.Request{NamespacedName: client.ObjectKeyFromObject(&all.Items[i])})
		}
		return out
	})
}

// Reconcile implements reconcile.Reconciler.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	i, v := &v1alpha1.VolumeImport{}, &v1alpha1.Volume{}
	if err := r.Client.Get(ctx, req.NamespacedName, i); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	switch err := r.Live.Get(ctx, client.ObjectKey{Name: volumeName(i)}, v); {
	case apierrors.IsNotFound(err):
		v = nil
	case err != nil:
		return ctrl.Result{}, fmt.Errorf("read Volume %s: %w", volumeName(i), err)
	}
	return ctrl.Result{}, write.IgnoreLost(r.step(ctx, i, v))
}

// step makes one write, which brings the next call. The Volume is nil when there is none.
func (r *Reconciler) step(ctx context.Context, i *v1alpha1.VolumeImport, v *v1alpha1.Volume) error {
	base, leaving := i.DeepCopy(), i.DeletionTimestamp != nil
	switch {
	case !leaving && controllerutil.AddFinalizer(i, v1alpha1.ImportFinalizer),
		leaving && !has(i, v) && controllerutil.RemoveFinalizer(i, v1alpha1.ImportFinalizer):
		return write.Patch(ctx, r.Client, i, base)
	case !leaving && has(i, v) && i.Annotations[v1alpha1.HandleAnnotation] != v1alpha1.HandleOf(v).String():
		v1alpha1.SetHandle(i, v1alpha1.HandleOf(v))
		return write.Patch(ctx, r.Client, i, base)
	case has(i, v) && v.Spec.DeletionPolicy != i.Spec.DeletionPolicy:
		// Before any deletion: what the import said last decides about the data.
		changed := v.DeepCopy()
		changed.Spec.DeletionPolicy = i.Spec.DeletionPolicy
		return write.Patch(ctx, r.Client, changed, v)
	case leaving && has(i, v) && v.DeletionTimestamp == nil:
		return write.Delete(ctx, r.Client, v)
	case !leaving && v == nil:
		owner := &v1alpha1.StorageNode{}
		if err := r.Client.Get(ctx, client.ObjectKey{Name: i.Spec.OwnerNode}, owner); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("read StorageNode %s: %w", i.Spec.OwnerNode, err)
		}
		if slices.Contains(owner.Spec.AuthoritativePoolGUIDs, i.Spec.PoolGUID) {
			return client.IgnoreAlreadyExists(write.Create(ctx, r.Client, volumeOf(i, owner.Spec.NetworkDomain)))
		}
	}
	if i.Status = statusOf(i, v); equality.Semantic.DeepEqual(i.Status, base.Status) {
		return nil
	}
	return write.Status(ctx, r.Client, i, base)
}
