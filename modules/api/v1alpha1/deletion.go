package v1alpha1

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Annotations that decide what the deletion of an NVMePartition, Volume, VolumeMirror, Snapshot or
// NVMeVolumeAttachment does; see Retained.
const (
	// DeletionProtectionAnnotation makes a deletion of the object wait for the annotation `confirm-delete`. Until then its
	// data and I/O are left alone. A program that creates objects directly through the API may set it too.
	//
	//   - Annotation on: NVMePartition, Volume, VolumeMirror, Snapshot, NVMeVolumeAttachment
	//   - Set by: distort-csi, distort-manager or `kubectl distort`, on the objects that they create for a claim or
	//     snapshot
	//   - Value: `true`
	DeletionProtectionAnnotation = "storage.distort.io/deletion-protection"
	// ConfirmDeleteAnnotation lets the deletion of a protected object proceed, which destroys the data of a volume or
	// snapshot, or fences the node of an attachment. It deletes nothing by itself. To delete a volume that has a
	// VolumeMirror, annotate the VolumeMirror and not a replica.
	//
	//   - Annotation on: NVMePartition, Volume, VolumeMirror, Snapshot, NVMeVolumeAttachment
	//   - Set by: an administrator, or DISTORT when it deletes the object itself
	//   - Value: the object's UID
	ConfirmDeleteAnnotation = "storage.distort.io/confirm-delete"
)

// Condition Retained of an NVMePartition, Volume, VolumeMirror, Snapshot or NVMeVolumeAttachment: the
// object was deleted, and its data and I/O are left alone. Other objects do not have it.
// Written by distort-agent, and on a VolumeMirror by distort-manager.
const (
	ConditionRetained = "Retained"
	// ReasonDeletionNotConfirmed: DISTORT created the object and somebody else deleted
	// it, for example with its namespace or its CRD; the message says how to confirm.
	ReasonDeletionNotConfirmed = "DeletionNotConfirmed"
)

// DeletionProtected reports whether a deletion of the object would lack its confirmation.
func DeletionProtected(o metav1.Object) bool {
	annotations := o.GetAnnotations()
	return annotations[DeletionProtectionAnnotation] == "true" && annotations[ConfirmDeleteAnnotation] != string(o.GetUID())
}

// Retained reports whether the object has a deletion timestamp that nobody may act on: it is
// protected, and it stands for data or for a host's access. It goes on working as if it had
// not been deleted.
func Retained(o metav1.Object) bool {
	if o.GetDeletionTimestamp() == nil || !DeletionProtected(o) {
		return false
	}
	switch o := o.(type) {
	case Slice:
		return MayHoldData(o) && slices.Contains(o.GetFinalizers(), SliceFinalizer)
	case *Snapshot:
		return (o.Status.BackendGUID != "" || Restored(o)) && slices.Contains(o.Finalizers, SliceFinalizer)
	case *NVMeVolumeAttachment:
		return o.Status.Revocation == nil && slices.Contains(o.Finalizers, AccessFinalizer)
	}
	return false
}

// Deleting reports whether the object's deletion is to be carried out. Programs ask this
// instead of looking at the deletion timestamp.
func Deleting(o metav1.Object) bool { return o.GetDeletionTimestamp() != nil && !Retained(o) }

// OnlySnapshotsRemain reports whether the volume was deleted, and its object only stays for its
// snapshots; see ReasonSnapshotsRemain.
func OnlySnapshotsRemain(v Slice) bool {
	c := meta.FindStatusCondition(v.GetConditions(), ConditionExported)
	return c != nil && c.Reason == ReasonSnapshotsRemain
}
