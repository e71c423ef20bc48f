package attachment

import (
	"context"
	"fmt"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// openRequest is the attachment's request for holes, or "" if it has none that needs an answer.
func openRequest(o client.Object) string {
	a := o.(*v1alpha1.NVMeVolumeAttachment)
	if v1alpha1.Deleting(a) || a.Status.Holes != nil && a.Status.Holes.Request == a.Status.HolesRequest {
		return ""
	}
	return a.Status.HolesRequest
}

// requestChanged lets new requests through, and ends the search for one that is withdrawn.
func (r *Reconciler) requestChanged() predicate.Predicate {
	return predicate.Funcs{
		CreateFunc: func(e event.CreateEvent) bool { return openRequest(e.Object) != "" },
		UpdateFunc: func(e event.UpdateEvent) bool {
			changed := openRequest(e.ObjectOld) != openRequest(e.ObjectNew)
			if cancel, runs := r.searches.Load(client.ObjectKeyFromObject(e.ObjectOld)); changed && runs {
				cancel.(context.CancelFunc)()
			}
			return changed
		},
	}
}

// ReconcileHoles answers status.holesRequest. If the holes cannot be found the answer has none, and the host
// reads the whole volume.
func (r *Reconciler) ReconcileHoles(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	search, cancel := context.WithCancel(ctx)
	defer cancel()
	r.searches.Store(req.NamespacedName, cancel)
	defer r.searches.Delete(req.NamespacedName)

	a := &v1alpha1.NVMeVolumeAttachment{}
	if err := r.Client.Get(ctx, req.NamespacedName, a); err != nil || a.Spec.TargetNode != r.NodeName || openRequest(a) == "" {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	ranges, err := r.findHoles(search, a)
	if search.Err() != nil {
		return ctrl.Result{}, nil // the change that ended it triggers the next reconcile
	} else if err != nil {
		log.FromContext(ctx).Error(err, "the holes of a volume are not known, so all of it is compared", "volume", a.Spec.VolumeRef.Name)
	}
	// An answer names its request, so a late one does no harm. It replaces the ranges of any other.
	base, answered := a.DeepCopy(), a.DeepCopy()
	base.Status.Holes = &v1alpha1.Holes{Ranges: []v1alpha1.ByteRange{{}}, Unchanged: []v1alpha1.ByteRange{{}}}
	answered.Status.Holes = &v1alpha1.Holes{Request: a.Status.HolesRequest, Ranges: ranges, Unchanged: r.findUnchanged(ctx, a)}
	if err := r.Client.Status().Patch(ctx, answered, client.MergeFrom(base)); client.IgnoreNotFound(err) != nil {
		return ctrl.Result{}, fmt.Errorf("write the holes to NVMeVolumeAttachment %s: %w", a.Name, err)
	}
	return ctrl.Result{}, nil
}

func (r *Reconciler) findHoles(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment) ([]v1alpha1.ByteRange, error) {
	v, err := r.volumeOf(ctx, a)
	if v == nil {
		return nil, err
	}
	driver, err := r.Drivers.For(v)
	if finder, thin := driver.(storage.HoleFinder); thin {
		return finder.Holes(ctx, v)
	}
	return nil, err
}
