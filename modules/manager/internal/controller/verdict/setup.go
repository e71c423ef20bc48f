package verdict

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
)

// SetupWithManager registers the reconciler. An event is mapped for the object before and
// after it, and wakes nothing where both are well.
func (r *Reconciler) SetupWithManager(ctx context.Context, mgr ctrl.Manager) error {
	err := mgr.GetFieldIndexer().IndexField(ctx, &v1alpha1.NVMeVolumeAttachment{}, gather.FieldTargetNode, func(o client.Object) []string {
		return []string{o.(*v1alpha1.NVMeVolumeAttachment).Spec.TargetNode}
	})
	if err != nil {
		return fmt.Errorf("index attachments by their storage node: %w", err)
	}
	b := builder.TypedControllerManagedBy[v1alpha1.VolumeReference](mgr).Named("verdict")
	unhealthy := handler.TypedEnqueueRequestsFromMapFunc(r.unhealthy)
	for _, kind := range []client.Object{&v1alpha1.NVMePartition{}, &v1alpha1.Volume{}, &v1alpha1.VolumeMirror{}} {
		b = b.Watches(kind, unhealthy).Watches(kind, r.newVolumes())
	}
	for _, kind := range []client.Object{&v1alpha1.NVMeVolumeAttachment{}, &v1alpha1.NVMeDevice{}, &v1alpha1.RDMAStorageNode{}, &v1alpha1.StorageNode{}} {
		b = b.Watches(kind, unhealthy)
	}
	return b.Watches(&corev1.PersistentVolume{}, r.persistentVolumes()).Complete(r)
}

// unhealthy are the volumes that something is wrong with, as far as the object tells.
func (r *Reconciler) unhealthy(ctx context.Context, o client.Object) []v1alpha1.VolumeReference {
	bad := func(c metav1.Condition) bool {
		return c.Status != metav1.ConditionTrue && c.Reason != v1alpha1.ReasonRevoked && c.Reason != v1alpha1.ReasonSettled
	}
	switch o := o.(type) {
	case v1alpha1.Slice:
		if *field(o) != nil || slices.ContainsFunc(o.GetConditions(), bad) {
			return []v1alpha1.VolumeReference{o.GetReference()}
		}
	case *v1alpha1.NVMeVolumeAttachment:
		if slices.ContainsFunc(o.Status.Conditions, bad) {
			return []v1alpha1.VolumeReference{o.Spec.VolumeRef}
		}
	case *v1alpha1.NVMeDevice:
		return append(r.onNodeUnless(ctx, o.Spec.NodeName, o.Status.Conditions, v1alpha1.ConditionHardwareAvailable),
			r.onNodeUnless(ctx, o.Spec.NodeName, o.Status.Conditions, v1alpha1.ConditionThinPoolHealthy)...)
	case *v1alpha1.RDMAStorageNode:
		return r.onNodeUnless(ctx, o.Name, o.Status.Conditions, v1alpha1.ConditionReady)
	case *v1alpha1.StorageNode:
		return r.onNodeUnless(ctx, o.Name, o.Status.Conditions, v1alpha1.ConditionReady)
	}
	return nil
}

// onNodeUnless are all volumes of a node, unless that condition holds.
func (r *Reconciler) onNodeUnless(ctx context.Context, node string, conditions []metav1.Condition, kind string) []v1alpha1.VolumeReference {
	if !meta.IsStatusConditionFalse(conditions, kind) {
		return nil
	}
	all, err := gather.Objects(ctx, r.Client)
	if err != nil {
		log.FromContext(ctx).Error(err, "the volumes of a node are not judged", "node", node)
	}
	var out []v1alpha1.VolumeReference
	for _, s := range all {
		if s.GetTargetNode() == node {
			out = append(out, s.GetReference())
		}
	}
	return out
}
