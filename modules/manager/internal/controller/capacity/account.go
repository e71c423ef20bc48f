package capacity

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
	"github.com/distort-io/distort/modules/manager/internal/scheduler/ledger"
)

// account writes the reservations of a drive or of a node's pools. After a conflict the watch brings the
// newer state, and with it another plan.
func (r *Reconciler) account(ctx context.Context, id ledger.Account) error {
	for _, ref := range r.Ledger.Unsettled(id) {
		gone, err := r.gone(ctx, ref)
		if err != nil {
			return err
		}
		if gone {
			r.Ledger.Gone(ref.UID)
		}
	}
	plan, _ := r.Ledger.Plan(id)
	switch {
	case plan.Unconfirmed:
		return r.confirm(ctx, plan.Base.(*v1alpha1.NVMeDevice))
	case !plan.Due:
		return nil
	}
	err := write.Status(ctx, r.Client, plan.Wanted, plan.Base)
	if err == nil {
		r.Ledger.Wrote(plan.Wanted)
	} else if write.IgnoreLost(err) != nil {
		return fmt.Errorf("write the reservations of %s: %w", id.Name, err)
	}
	return nil
}

// errBehind: the watch has not shown all partitions of a drive yet.
var errBehind = errors.New("the watch of partitions is behind")

// confirm asks the API server what is on a drive whose allocation summary another manager wrote.
func (r *Reconciler) confirm(ctx context.Context, device *v1alpha1.NVMeDevice) error {
	var there v1alpha1.NVMePartitionList
	drive := client.MatchingFields{"spec.nodeName": device.Spec.NodeName, "spec.parentDeviceSerialNumber": device.Spec.SerialNumber}
	if err := r.Live.List(ctx, &there, drive); err != nil {
		return fmt.Errorf("list the partitions on drive %s: %w", device.Name, err)
	}
	if !r.Ledger.Confirm(device, there.Items) {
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
