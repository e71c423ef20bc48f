package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Condition ReadyToUse of a Snapshot: a volume can be restored from it.
const (
	ConditionReadyToUse = "ReadyToUse"
	// ReasonSnapshotTaken: the snapshot was read back.
	ReasonSnapshotTaken = "SnapshotTaken"
	// ReasonSourceUnsupported (terminal): the source's backend has no snapshots.
	ReasonSourceUnsupported = "SourceUnsupported"
	// ReasonSourceNotReady (retryable): the source, or its pool, is not ready.
	ReasonSourceNotReady = "SourceNotReady"
	// ReasonSnapshotFailed (retryable): the snapshot could not be taken. One that found
	// no capacity for what may be overwritten has ReasonNoSpace.
	ReasonSnapshotFailed = "SnapshotFailed"
	// ReasonSourceGone (terminal): the source is gone or is another volume now.
	ReasonSourceGone = "SourceGone"
	// ReasonGroupBroken (terminal): another snapshot of the group was deleted or taken alone.
	ReasonGroupBroken = "GroupBroken"
	// ReasonHasDependants: the snapshot is being deleted and waits for the volumes
	// that the message names; also of condition Exported of a volume, which waits for
	// snapshots or copies.
	ReasonHasDependants = "HasDependants"
)

// SnapshotSpec is written by distort-csi, and changes only by a move.
// +kubebuilder:validation:XValidation:rule="self.source == oldSelf.source && has(self.encrypted) == has(oldSelf.encrypted) && self.requestFingerprint == oldSelf.requestFingerprint && has(self.group) == has(oldSelf.group) && (!has(self.group) || self.group == oldSelf.group) && (self.nodeName == oldSelf.nodeName || has(self.movedFrom) && self.movedFrom == oldSelf.nodeName)",message="the spec of a snapshot is immutable"
type SnapshotSpec struct {
	// Source is the volume.
	// +kubebuilder:validation:XValidation:rule="self.kind != 'SharedVolume'",message="kind must be NVMePartition or Volume"
	Source VolumeReference `json:"source"`
	// NodeName is the storage node that has the source.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	NodeName string `json:"nodeName"`
	// RequestFingerprint distinguishes a retry of the request from another one.
	// +kubebuilder:validation:Pattern=`^[0-9a-f]{64}$`
	// +kubebuilder:validation:MaxLength=64
	RequestFingerprint string `json:"requestFingerprint"`
	// Encrypted: the source has security.encrypted, and so must what is restored from the snapshot.
	// +optional
	Encrypted bool `json:"encrypted,omitempty"`
	// Encryption names the key with which ZFS encrypts the source, whose object may be gone before the snapshot is restored.
	// Snapshots of earlier versions do not have it.
	// +optional
	Encryption *Encryption `json:"encryption,omitempty"`
	// Group is set if the snapshot is taken at the same instant as others.
	// +optional
	Group *SnapshotGroup `json:"group,omitempty"`
	// MovedFrom is the former nodeName, which changes only together with this field. Written by
	// `kubectl distort move`.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	MovedFrom string `json:"movedFrom,omitempty"`
}

// SnapshotGroup is the same in all Snapshots of a group snapshot. Those of one pool are taken together, once
// all of them exist.
type SnapshotGroup struct {
	// Name is derived from the name in the request.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name"`
	// ID is a random UUID, which a later group of the same name does not have.
	// +kubebuilder:validation:Pattern=`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`
	// +kubebuilder:validation:MaxLength=36
	ID string `json:"id"`
	// Size is the number of its volumes.
	// +kubebuilder:validation:Minimum=1
	Size int32 `json:"size"`
	// Frozen is true if its volumes are not in one pool. Each Snapshot is then taken by itself, while the volumes are frozen.
	// +optional
	Frozen bool `json:"frozen,omitempty"`
}

// SnapshotStatus is written by distort-agent.
type SnapshotStatus struct {
	// Size is the smallest size in bytes of a volume restored from the snapshot.
	// +optional
	Size int64 `json:"size,omitempty"`
	// SizeText is that size for people, such as "1.5Gi".
	// +optional
	SizeText string `json:"sizeText,omitempty"`
	// CreatedAt is when the snapshot was taken.
	// +optional
	CreatedAt *metav1.Time `json:"createdAt,omitempty"`
	// ReadyToUse is true when a volume can be restored.
	// +optional
	ReadyToUse bool `json:"readyToUse,omitempty"`
	// BackendName is the exact snapshot, such as pool/dataset@name, where it was taken.
	// +optional
	BackendName string `json:"backendName,omitempty"`
	// BackendGUID is what the backend knows the snapshot by: ZFS's GUID, or the UUID in SPDK or LVM.
	// Deletion goes by it.
	// +kubebuilder:validation:MaxLength=36
	// +optional
	BackendGUID string `json:"backendGUID,omitempty"`
	// PoolGUID is the pool that the snapshot is on; that of a logical volume has none, and
	// is on the drive of its source.
	// +optional
	PoolGUID PoolGUID `json:"poolGUID,omitempty"`
	// Atomic is true if it was taken together with the rest of its group. An agent that knows
	// no groups takes it alone.
	// +optional
	Atomic bool `json:"atomic,omitempty"`
	// Filesystem is the format record of the source when the snapshot was taken; a
	// volume that is restored begins with it.
	// +optional
	Filesystem *FilesystemStatus `json:"filesystem,omitempty"`
	// Conditions are ReadyToUse and Retained.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// Snapshot is a snapshot of a Volume or of a logical volume's NVMePartition.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=distort
// +kubebuilder:selectablefield:JSONPath=`.spec.nodeName`
// +kubebuilder:printcolumn:name="Source",type=string,JSONPath=`.spec.source.name`
// +kubebuilder:printcolumn:name="Ready",type=boolean,JSONPath=`.status.readyToUse`
// +kubebuilder:printcolumn:name="Size",type=string,JSONPath=`.status.sizeText`
// +kubebuilder:printcolumn:name="Bytes",type=integer,priority=1,JSONPath=`.status.size`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Consistency",type=string,JSONPath=`.metadata.annotations.storage\.distort\.io/consistency`
type Snapshot struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec SnapshotSpec `json:"spec"`
	// +optional
	Status SnapshotStatus `json:"status,omitempty"`
}

// SnapshotList is a list of Snapshot.
// +kubebuilder:object:root=true
type SnapshotList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Snapshot `json:"items"`
}
