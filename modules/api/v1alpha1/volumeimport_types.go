package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Condition Adopted of a VolumeImport: a Volume stands for the dataset. Written by
// distort-manager; what is wrong with the dataset distort-agent says first, with the same
// reasons, in condition Provisioned of that Volume.
const (
	ConditionAdopted = "Adopted"
	// ReasonAdopted: the Volume exists and its dataset was found.
	ReasonAdopted = "Adopted"
	// ReasonDatasetNotFound (retryable): the pool has no such dataset.
	ReasonDatasetNotFound = "DatasetNotFound"
	// ReasonDatasetTypeMismatch (terminal): the dataset is not of the declared
	// type.
	ReasonDatasetTypeMismatch = "DatasetTypeMismatch"
	// ReasonAlreadyAdopted (terminal): another Volume stands for the dataset.
	ReasonAlreadyAdopted = "AlreadyAdopted"
	// ReasonAdopting (retryable): the Volume is not exported, or cannot be made, yet; the
	// message says what it waits for.
	ReasonAdopting = "Adopting"
	// ReasonReleasing (retryable): the import is being deleted and waits for its Volume.
	ReasonReleasing = "Releasing"
)

// VolumeImportSpec is written by an administrator and never changes, but for
// the deletion policy and a move.
// +kubebuilder:validation:XValidation:rule="(self.ownerNode == oldSelf.ownerNode || has(self.movedFrom) && self.movedFrom == oldSelf.ownerNode) && self.poolGUID == oldSelf.poolGUID && self.dataset == oldSelf.dataset && self.type == oldSelf.type && self.transport == oldSelf.transport",message="ownerNode, poolGUID, dataset, type and transport are immutable"
// +kubebuilder:validation:XValidation:rule="has(self.nfsExport) == has(oldSelf.nfsExport) && (!has(self.nfsExport) || self.nfsExport == oldSelf.nfsExport)",message="nfsExport is immutable"
// +kubebuilder:validation:XValidation:rule="(self.type == 'filesystem') == (self.transport == 'nfs')",message="type filesystem needs transport nfs, and type block needs nvme-tcp or nvme-rdma"
// +kubebuilder:validation:XValidation:rule="(self.type == 'filesystem') == has(self.nfsExport)",message="nfsExport must be set for type filesystem and absent for block"
// +kubebuilder:validation:XValidation:rule="has(self.fsType) == has(oldSelf.fsType) && (!has(self.fsType) || self.fsType == oldSelf.fsType)",message="fsType is immutable"
// +kubebuilder:validation:XValidation:rule="has(self.encryption) == has(oldSelf.encryption) && (!has(self.encryption) || self.encryption == oldSelf.encryption)",message="encryption is immutable"
// +kubebuilder:validation:XValidation:rule="self.accessMode == oldSelf.accessMode",message="accessMode is immutable"
// +kubebuilder:validation:XValidation:rule="!has(self.fsType) || (self.type == 'block' && self.accessMode in ['ReadWriteOnce', 'ReadWriteOncePod'])",message="fsType needs type block and an accessMode of one node"
type VolumeImportSpec struct {
	// OwnerNode is the StorageNode that owns the pool.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	OwnerNode string `json:"ownerNode"`
	// PoolGUID is the pool.
	PoolGUID PoolGUID `json:"poolGUID"`
	// Dataset is the zvol or dataset.
	Dataset DatasetName `json:"dataset"`
	// Type of the dataset.
	Type VolumeType `json:"type"`
	// Transport of the export.
	Transport EndpointProtocol `json:"transport"`
	// AccessMode is who may use the volume at once.
	// +kubebuilder:default=ReadWriteOnce
	// +optional
	AccessMode AccessMode `json:"accessMode,omitempty"`
	// FSType is the filesystem that a zvol holds; absent for a raw one. An imported zvol
	// is never formatted.
	// +optional
	FSType FilesystemType `json:"fsType,omitempty"`
	// Encryption names the key of an encrypted dataset.
	// +optional
	Encryption *Encryption `json:"encryption,omitempty"`
	// NFSExport says who may mount a dataset of type filesystem.
	// +optional
	NFSExport *NFSExport `json:"nfsExport,omitempty"`
	// DeletionPolicy is Retain unless said otherwise: de-adoption removes
	// transport state and never data.
	// +kubebuilder:default=Retain
	// +optional
	DeletionPolicy DeletionPolicy `json:"deletionPolicy,omitempty"`
	// MovedFrom is the former ownerNode, which changes only together with this field. Written by
	// `kubectl distort move`.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	MovedFrom string `json:"movedFrom,omitempty"`
}

// VolumeImportStatus is written by distort-manager.
type VolumeImportStatus struct {
	// VolumeName is the Volume that stands for the dataset.
	// +optional
	VolumeName string `json:"volumeName,omitempty"`
	// VolumeHandle is what a PersistentVolume says in spec.csi.volumeHandle to use it.
	// +optional
	VolumeHandle string `json:"volumeHandle,omitempty"`
	// Capacity in bytes: of a zvol its size; of a dataset its refquota or, without one,
	// what it held and could take when it was adopted.
	// +optional
	Capacity int64 `json:"capacity,omitempty"`
	// Conditions are Adopted.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// VolumeImport adopts an existing zvol or dataset.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=distort
// +kubebuilder:selectablefield:JSONPath=`.spec.ownerNode`
// +kubebuilder:printcolumn:name="Node",type=string,JSONPath=`.spec.ownerNode`
// +kubebuilder:printcolumn:name="Dataset",type=string,JSONPath=`.spec.dataset`
// +kubebuilder:printcolumn:name="Volume",type=string,JSONPath=`.status.volumeName`
// +kubebuilder:printcolumn:name="Adopted",type=string,JSONPath=`.status.conditions[?(@.type=="Adopted")].status`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type VolumeImport struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec VolumeImportSpec `json:"spec"`
	// +optional
	Status VolumeImportStatus `json:"status,omitempty"`
}

// VolumeImportList is a list of VolumeImport.
// +kubebuilder:object:root=true
type VolumeImportList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []VolumeImport `json:"items"`
}
