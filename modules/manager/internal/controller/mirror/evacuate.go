package mirror

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// evacuate gives a volume a mirror, if the volume must leave its drive or pool.
func (r *Reconciler) evacuate(ctx context.Context, volume v1alpha1.Slice) error {
	evacuation, err := readEvacuation(ctx, r.Client, volume)
	if err != nil || evacuation == view.NotEvacuated {
		return err
	}
	if obstacle := v1alpha1.Immovable(volume); obstacle != "" {
		message := fmt.Sprintf("volume %s stays, although %s: %s", volume.GetName(), evacuation, obstacle)
		r.reporter().record(ctx, volume, corev1.EventTypeWarning, "Immovable", message)
		return nil
	}
	return create(ctx, r.Client, v1alpha1.NewMirrorOver(volume))
}

// mayGetMirror reports whether a volume is created, is no replica, and is not being deleted.
func mayGetMirror(volume v1alpha1.Slice) bool {
	return volume.IsCarved() && !view.IsOwned(volume) && !v1alpha1.Deleting(volume)
}

// readEvacuation returns whether a volume or a replica must leave its drive or pool. After an error, the result
// goes by the objects that could be read.
func readEvacuation(ctx context.Context, cache client.Reader, volume v1alpha1.Slice) (view.Evacuation, error) {
	get := func(namespace, name string, o client.Object) error {
		return client.IgnoreNotFound(cache.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, o, client.UnsafeDisableDeepCopy))
	}
	var (
		owner  v1alpha1.StorageNode
		claim  v1alpha1.NVMeDeviceClaim
		device v1alpha1.NVMeDevice
	)
	err := get("", volume.GetTargetNode(), &owner)
	if ref := model.StorageOf(volume).Claim; ref != nil {
		err = errors.Join(err, get(ref.Namespace, ref.Name, &claim))
		err = errors.Join(err, get("", claim.Status.MatchedDevice, &device))
	}
	switch {
	case owner.Spec.Evacuate:
		return view.NodeEvacuated, err
	case claim.Spec.Evacuate:
		return view.DriveEvacuated, err
	case claim.Spec.EvacuateWhenFailing && failing(&device):
		return view.DriveFailing, err
	}
	return view.NotEvacuated, err
}

func failing(device *v1alpha1.NVMeDevice) bool {
	healthy := meta.FindStatusCondition(device.Status.Conditions, v1alpha1.ConditionHealthy)
	return healthy != nil && healthy.Reason == v1alpha1.ReasonDriveFailing
}

// evacuatedPlace returns the node, or the serial number of the drive, that an object may have evacuated.
func evacuatedPlace(o client.Object) (place string, evacuated bool) {
	switch o := o.(type) {
	case *v1alpha1.StorageNode:
		if o.Spec.Evacuate {
			place = o.Name
		}
	case *v1alpha1.NVMeDeviceClaim:
		if o.Spec.Evacuate || o.Spec.EvacuateWhenFailing {
			place = o.Spec.SerialNumber
		}
	case *v1alpha1.NVMeDevice:
		if failing(o) {
			place = o.Spec.SerialNumber
		}
	}
	return place, place != ""
}
