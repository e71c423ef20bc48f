package attachment

import (
	"context"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// wantsCheckpoint reports whether the attachment has a request for one without an answer.
func wantsCheckpoint(o client.Object) bool {
	a := o.(*v1alpha1.NVMeVolumeAttachment)
	request, answer := a.Status.CheckpointRequest, a.Status.Checkpoint
	return !v1alpha1.Deleting(a) && request != nil && (answer == nil || answer.ID != request.ID)
}

// ReconcileCheckpoint answers status.checkpointRequest.
func (r *Reconciler) ReconcileCheckpoint(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	a := &v1alpha1.NVMeVolumeAttachment{}
	if err := r.Client.Get(ctx, req.NamespacedName, a); err != nil || a.Spec.TargetNode != r.NodeName || !wantsCheckpoint(a) {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	answer := &v1alpha1.CheckpointAnswer{ID: a.Status.CheckpointRequest.ID}
	device, cache, err := r.countable(ctx, a)
	if device != "" {
		answer.Counting, err = r.Counters.Begin(a.Spec.VolumeRef.UID, device, cache, *a.Status.CheckpointRequest)
	}
	if err != nil {
		log.FromContext(ctx).Error(err, "the writes to a replica are not counted", "volume", a.Spec.VolumeRef.Name)
	}
	st := *a.Status.DeepCopy()
	st.Checkpoint = answer
	_, err = r.write(ctx, a, st)
	return reconcileutil.RequeueOnConflict(ctrl.Result{}, client.IgnoreNotFound(err))
}

// countable returns the device of the attachment's volume, and the ID of its write cache. The device is empty for SPDK.
func (r *Reconciler) countable(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment) (device, cache string, _ error) {
	v, err := r.volumeOf(ctx, a)
	if v == nil || v.GetTargetBackend() != v1alpha1.BackendKernel {
		return "", "", err
	}
	if device, err = r.Drivers.Path(ctx, v); err != nil {
		return "", "", err
	}
	return device, r.Exporter.Cache(ctx, v, device).ID, nil
}

// findUnchanged answers status.holesSince.
func (r *Reconciler) findUnchanged(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment) (ranges []v1alpha1.ByteRange) {
	if a.Status.HolesSince == "" {
		return nil
	}
	device, cache, err := r.countable(ctx, a)
	if device != "" {
		ranges, err = r.Counters.Unchanged(a.Spec.VolumeRef.UID, device, cache, a.Status.HolesSince)
	}
	if err != nil {
		log.FromContext(ctx).Error(err, "the writes to a replica are not known, so all of it is compared", "volume", a.Spec.VolumeRef.Name)
	}
	return ranges
}
