// Package slim has the transforms that keep distort-manager's cache small: it holds objects
// for every volume of the cluster, and reads a few fields of each. Whoever reads another
// field adds it here. What is left out is never lost, as package write sends differences
// only.
package slim

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// well stands for the conditions of every partition that nothing is wrong with.
var well = []metav1.Condition{
	{Type: v1alpha1.ConditionProvisioned, Status: metav1.ConditionTrue},
	{Type: v1alpha1.ConditionExported, Status: metav1.ConditionTrue},
}

// Partition trims a healthy NVMePartition to its handle, its place, its size and its verdict. Any other
// loses only its managedFields.
func Partition(o any) (any, error) {
	p, ok := o.(*v1alpha1.NVMePartition)
	if !ok {
		return o, nil
	}
	p.ManagedFields = nil
	if !isWell(p) {
		return p, nil
	}
	return &v1alpha1.NVMePartition{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: p.Namespace, Name: p.Name, UID: p.UID, ResourceVersion: p.ResourceVersion, CreationTimestamp: p.CreationTimestamp,
			Annotations: map[string]string{v1alpha1.HandleAnnotation: p.Annotations[v1alpha1.HandleAnnotation]},
		},
		Spec: v1alpha1.NVMePartitionSpec{
			Size: p.Spec.Size, TargetBackend: p.Spec.TargetBackend, VolumeManager: p.Spec.VolumeManager, AccessMode: p.Spec.AccessMode,
			NodeName: p.Spec.NodeName, ParentDeviceSerialNumber: p.Spec.ParentDeviceSerialNumber, ClaimRef: p.Spec.ClaimRef,
		},
		Status: v1alpha1.NVMePartitionStatus{
			State: p.Status.State, AllocatedCapacity: p.Status.AllocatedCapacity, SnapshotCapacity: p.Status.SnapshotCapacity,
			Conditions: well, Verdict: p.Status.Verdict,
		},
	}, nil
}

func isWell(p *v1alpha1.NVMePartition) bool {
	untrue := func(c metav1.Condition) bool { return !meta.IsStatusConditionTrue(p.Status.Conditions, c.Type) }
	return p.Spec.NodeName != "" && p.DeletionTimestamp == nil &&
		!slices.ContainsFunc(well, untrue) && !slices.ContainsFunc(p.Status.Conditions, untrue)
}

// PersistentVolume trims one to its volume handle and its claim.
func PersistentVolume(o any) (any, error) {
	v, ok := o.(*corev1.PersistentVolume)
	if !ok {
		return o, nil
	}
	kept := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: v.Name, UID: v.UID, ResourceVersion: v.ResourceVersion}}
	if csi := v.Spec.CSI; csi != nil && csi.Driver == v1alpha1.DriverName {
		kept.Spec.CSI = &corev1.CSIPersistentVolumeSource{Driver: csi.Driver, VolumeHandle: csi.VolumeHandle}
		kept.Spec.ClaimRef = v.Spec.ClaimRef
	}
	return kept, nil
}
