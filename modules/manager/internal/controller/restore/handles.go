package restore

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

// Handles writes v1alpha1.HandleAnnotation where placement has not: on snapshots, on imported and replicated volumes,
// and on volumes of earlier releases.
type Handles struct {
	// Client reads from the cache.
	Client   client.Client
	Bindings *binding.Cache
}

// SetupWithManager registers the reconciler. Its requests are handles without a UID.
func (r *Handles) SetupWithManager(mgr ctrl.Manager) error {
	b := builder.TypedControllerManagedBy[handle.Handle](mgr).Named("handles")
	for _, kind := range []client.Object{&v1alpha1.NVMePartition{}, &v1alpha1.Volume{}, &v1alpha1.VolumeMirror{}, &v1alpha1.Snapshot{}} {
		b = b.Watches(kind, itself, builder.WithPredicates(predicate.NewPredicateFuncs(lacksHandle)))
	}
	return b.Watches(&corev1.PersistentVolume{}, handler.TypedEnqueueRequestsFromMapFunc(func(_ context.Context, o client.Object) []handle.Handle {
		if h := o.(*binding.Record).Handle; h != (handle.Handle{}) {
			return request(h)
		}
		return nil
	})).Complete(r)
}

// itself enqueues the object of an event.
var itself = handler.TypedEnqueueRequestsFromMapFunc(func(_ context.Context, o client.Object) []handle.Handle {
	return request(v1alpha1.HandleOf(o))
})

func request(h handle.Handle) []handle.Handle {
	h.UID = ""
	return []handle.Handle{h}
}

// lacksHandle reports whether the object stands for data, and a backup of it would not find that.
func lacksHandle(o client.Object) bool {
	if v1alpha1.Deleting(o) {
		return false
	}
	if s, ok := o.(*v1alpha1.Snapshot); ok {
		_, saved := s.SavedFilesystem()
		return s.Status.BackendGUID != "" && (!saved || !v1alpha1.HasHandle(s))
	}
	s := o.(v1alpha1.Slice)
	return s.IsCarved() && !v1alpha1.HasHandle(s) || v1alpha1.AwaitsHandle(s)
}

// Reconcile implements reconcile.TypedReconciler.
func (r *Handles) Reconcile(ctx context.Context, h handle.Handle) (ctrl.Result, error) {
	var o client.Object = &v1alpha1.Snapshot{}
	if s := v1alpha1.NewSlice(v1alpha1.VolumeKind(h.Kind)); s != nil {
		o = s
	}
	if err := r.Client.Get(ctx, client.ObjectKey{Namespace: h.Namespace, Name: h.Name}, o); err != nil || !lacksHandle(o) {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	base, h := o.DeepCopyObject().(client.Object), v1alpha1.HandleOf(o)
	switch o := o.(type) {
	case *v1alpha1.Snapshot:
		o.SaveFilesystem()
	case v1alpha1.Slice:
		if !v1alpha1.AwaitsHandle(o) {
			break
		}
		// Of two different handles only an administrator knows the right one.
		all, err := r.Bindings.Handles(ctx, o)
		if all = slices.Compact(all); len(all) != 1 {
			return ctrl.Result{}, err
		}
		h = all[0]
	}
	v1alpha1.SetHandle(o, h)
	return ctrl.Result{}, write.IgnoreLost(write.Patch(ctx, r.Client, o, base))
}
