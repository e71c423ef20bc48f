package mirror

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
)

// evacuated says why a volume must leave its drive or pool; it is empty if it may stay.
func (r *Reconciler) evacuated(ctx context.Context, v v1alpha1.Slice) (why string, err error) {
	get := func(namespace, name string, o client.Object) {
		err = errors.Join(err, client.IgnoreNotFound(r.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, o, client.UnsafeDisableDeepCopy)))
	}
	owner, claim, device := &v1alpha1.StorageNode{}, &v1alpha1.NVMeDeviceClaim{}, &v1alpha1.NVMeDevice{}
	get("", v.GetTargetNode(), owner)
	if ref := model.StorageOf(v).Claim; ref != nil {
		get(ref.Namespace, ref.Name, claim)
		get("", claim.Status.MatchedDevice, device)
	}
	switch {
	case owner.Spec.Evacuate:
		why = "its node is being evacuated"
	case claim.Spec.Evacuate:
		why = "its drive is being evacuated"
	case claim.Spec.EvacuateWhenFailing && failing(device):
		why = "its drive is failing"
	}
	return why, err
}

func failing(d *v1alpha1.NVMeDevice) bool {
	c := meta.FindStatusCondition(d.Status.Conditions, v1alpha1.ConditionHealthy)
	return c != nil && c.Reason == v1alpha1.ReasonDriveFailing
}

// evacuate gives the volume of this name a mirror, if it must leave its drive or pool.
func (r *Reconciler) evacuate(ctx context.Context, name string) error {
	v, err := r.stored(ctx, r.Client, name, func(v v1alpha1.Slice) bool { return v.IsCarved() && !isOwned(v) && !v1alpha1.Deleting(v) })
	if v == nil {
		return err
	}
	why, err := r.evacuated(ctx, v)
	if err != nil || why == "" {
		return err
	}
	if obstacle := v1alpha1.Immovable(v); obstacle != "" {
		r.record(ctx, v, corev1.EventTypeWarning, "Immovable", fmt.Sprintf("volume %s stays, although %s: %s", name, why, obstacle))
		return nil
	}
	return create(v1alpha1.NewMirrorOver(v))(ctx, r.Client)
}

// evacuatedPlace is the node or the serial number that an object may have evacuated; empty if none.
func evacuatedPlace(o client.Object) string {
	switch o := o.(type) {
	case *v1alpha1.StorageNode:
		if o.Spec.Evacuate {
			return o.Name
		}
	case *v1alpha1.NVMeDeviceClaim:
		if o.Spec.Evacuate || o.Spec.EvacuateWhenFailing {
			return o.Spec.SerialNumber
		}
	case *v1alpha1.NVMeDevice:
		if failing(o) {
			return o.Spec.SerialNumber
		}
	}
	return ""
}

// evacuationChanged leaves out changes of capacity.
func evacuationChanged(e event.UpdateEvent) bool {
	_, claim := e.ObjectNew.(*v1alpha1.NVMeDeviceClaim)
	return claim || evacuatedPlace(e.ObjectOld) != evacuatedPlace(e.ObjectNew)
}

// evacuees are the volumes at the evacuatedPlace of an object.
func (r *Reconciler) evacuees(ctx context.Context, o client.Object) (requests []ctrl.Request) {
	place := evacuatedPlace(o)
	if place == "" {
		return nil
	}
	all, err := gather.Replicas(ctx, r.Client)
	if err != nil {
		log.FromContext(ctx).Error(err, "volumes are not evacuated", "from", place)
	}
	for _, v := range all {
		if model.StorageOf(v).Is(place) {
			requests = append(requests, requestFor(model.HandleOf(v).Name))
		}
	}
	return requests
}
