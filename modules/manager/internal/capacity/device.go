package capacity

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/placement"
	"github.com/distort-io/distort/modules/manager/internal/write"
)

// device writes the reservations and the free capacity of a drive. A write that
// lost brings the state that it lost against by the watch, and with it another
// plan.
func (r *Reconciler) device(ctx context.Context, name string) error {
	for _, partition := range r.Ledger.Unsettled(name) {
		gone, err := r.gone(ctx, v1alpha1.VolumeReference{
			Kind: v1alpha1.KindNVMePartition, Namespace: partition.Namespace, Name: partition.Name, UID: partition.UID,
		})
		if err != nil {
			return err
		}
		if gone {
			r.Ledger.Gone(partition.UID)
		}
	}
	plan, known := r.Ledger.Plan(name)
	switch {
	case known && plan.Unconfirmed:
		return r.confirm(ctx, plan)
	case !known || !plan.Due:
		return nil
	}
	device := plan.Applied()
	if err := write.Status(ctx, r.Client, device, plan.Device); err != nil {
		if write.IgnoreLost(err) == nil {
			return nil
		}
		return fmt.Errorf("write the reservations of drive %s: %w", name, err)
	}
	r.Ledger.Wrote(device)
	return nil
}

// errBehind: the watch has not shown all partitions of a drive yet.
var errBehind = errors.New("the watch of partitions is behind")

// confirm asks the API server what is on a drive whose allocation summary another manager wrote.
func (r *Reconciler) confirm(ctx context.Context, plan placement.Plan) error {
	var there v1alpha1.NVMePartitionList
	drive := client.MatchingFields{"spec.nodeName": plan.Device.Spec.NodeName, "spec.parentDeviceSerialNumber": plan.Device.Spec.SerialNumber}
	if err := r.Live.List(ctx, &there, drive); err != nil {
		return fmt.Errorf("list the partitions on drive %s: %w", plan.Device.Name, err)
	}
	if !r.Ledger.Confirm(plan, there.Items) {
		return errBehind
	}
	return nil
}

// gone reports whether an object does not exist any more. One that the cache does not
// show may be too young for it, so the API server is asked.
func (r *Reconciler) gone(ctx context.Context, ref v1alpha1.VolumeReference) (bool, error) {
	key := client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}
	for _, reader := range []client.Reader{r.Client, r.Live} {
		s := v1alpha1.NewSlice(ref.Kind)
		switch err := reader.Get(ctx, key, s); {
		case err == nil && s.GetUID() == ref.UID:
			return false, nil
		case err != nil && !apierrors.IsNotFound(err):
			return false, fmt.Errorf("read %s %s that space is reserved for: %w", ref.Kind, key, err)
		}
	}
	return true, nil
}
