package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// PartitionState sums an NVMePartition up in one word.
// +kubebuilder:validation:Enum=Pending;Creating;Exported;Failed
type PartitionState string

// Partition states.
const (
	PartitionPending  PartitionState = "Pending"
	PartitionCreating PartitionState = "Creating"
	PartitionExported PartitionState = "Exported"
	// PartitionFailed: an administrator must act; the conditions say why.
	PartitionFailed PartitionState = "Failed"
)

// VolumeManager is what creates volumes on a drive. With targetBackend it selects the storage driver.
// A drive has one volume manager until its last volume is gone.
// +kubebuilder:validation:Enum=partition;lvm;lvm-thin
type VolumeManager string

// Volume managers.
const (
	// VolumeManagerPartition creates a GPT partition with the kernel backend and a
	// logical volume with SPDK.
	VolumeManagerPartition VolumeManager = "partition"
	// VolumeManagerLVM creates a linear logical volume of LVM.
	VolumeManagerLVM VolumeManager = "lvm"
	// VolumeManagerLVMThin creates a logical volume in the drive's LVM thin pool.
	VolumeManagerLVMThin VolumeManager = "lvm-thin"
)

// TargetOptions are options of one backend.
type TargetOptions struct {
	// SPDKCoreMask is the core mask that SPDK's reactors run on, such as 0x3.
	// +kubebuilder:validation:Pattern=`^0x[0-9a-fA-F]{1,32}$`
	// +optional
	SPDKCoreMask string `json:"spdkCoreMask,omitempty"`

	// Thin has a logical volume take its clusters when they are first written. It counts
	// with its whole size all the same.
	// +optional
	Thin bool `json:"thin,omitempty"`
}

// MaxRateLimit is the largest value of each of the RateLimits.
const MaxRateLimit = 1_000_000_000

// RateLimitIOPSStep is what RateLimits.ReadWriteIOPS is a multiple of: SPDK would round
// other values up without a word.
const RateLimitIOPSStep = 1000

// RateLimits bound the I/O of all hosts of a logical volume together (SPDK,
// bdev_set_qos_limit). One that is 0 or absent bounds nothing.
type RateLimits struct {
	// ReadWriteIOPS are reads and writes in a second, a multiple of 1000.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000000000
	// +kubebuilder:validation:MultipleOf=1000
	// +optional
	ReadWriteIOPS int64 `json:"readWriteIOPS,omitempty"`

	// ReadWriteMiBps are MiB read and written in a second.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000000000
	// +optional
	ReadWriteMiBps int64 `json:"readWriteMiBps,omitempty"`

	// ReadMiBps are MiB read in a second.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000000000
	// +optional
	ReadMiBps int64 `json:"readMiBps,omitempty"`

	// WriteMiBps are MiB written in a second.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000000000
	// +optional
	WriteMiBps int64 `json:"writeMiBps,omitempty"`
}

// VolumeSource is what a new volume is a copy of.
// +kubebuilder:validation:XValidation:rule="has(self.snapshot) != has(self.volume)",message="exactly one of snapshot and volume must be set"
type VolumeSource struct {
	// Snapshot to restore.
	// +optional
	Snapshot *SnapshotReference `json:"snapshot,omitempty"`
	// Volume to clone.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self.kind != 'SharedVolume'",message="kind must be NVMePartition or Volume"
	Volume *VolumeReference `json:"volume,omitempty"`
}

// NVMePartitionSpec is written by distort-csi, but for the placement fields.
// +kubebuilder:validation:XValidation:rule="self.targetBackend == oldSelf.targetBackend",message="targetBackend is immutable"
// +kubebuilder:validation:XValidation:rule="self.volumeManager == oldSelf.volumeManager",message="volumeManager is immutable"
// +kubebuilder:validation:XValidation:rule="self.transport == oldSelf.transport",message="transport is immutable"
// +kubebuilder:validation:XValidation:rule="has(self.targetOptions) == has(oldSelf.targetOptions) && (!has(self.targetOptions) || self.targetOptions == oldSelf.targetOptions)",message="targetOptions is immutable"
// +kubebuilder:validation:XValidation:rule="self.accessMode == oldSelf.accessMode",message="accessMode is immutable"
// +kubebuilder:validation:XValidation:rule="self.accessType == oldSelf.accessType",message="accessType is immutable"
// +kubebuilder:validation:XValidation:rule="has(self.filesystem) == has(oldSelf.filesystem) && (!has(self.filesystem) || self.filesystem == oldSelf.filesystem)",message="filesystem is immutable"
// +kubebuilder:validation:XValidation:rule="self.requestFingerprint == oldSelf.requestFingerprint",message="requestFingerprint is immutable"
// +kubebuilder:validation:XValidation:rule="has(self.topology) == has(oldSelf.topology) && (!has(self.topology) || self.topology == oldSelf.topology)",message="topology is immutable"
// +kubebuilder:validation:XValidation:rule="has(self.source) == has(oldSelf.source) && (!has(self.source) || self.source == oldSelf.source)",message="source is immutable"
// +kubebuilder:validation:XValidation:rule="has(self.nodeName) == has(self.parentDeviceSerialNumber) && has(self.nodeName) == has(self.claimRef)",message="nodeName, parentDeviceSerialNumber and claimRef are set together"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.nodeName) || (has(self.nodeName) && (self.nodeName == oldSelf.nodeName || has(self.movedFrom) && self.movedFrom == oldSelf.nodeName) && self.parentDeviceSerialNumber == oldSelf.parentDeviceSerialNumber && self.claimRef == oldSelf.claimRef)",message="nodeName, parentDeviceSerialNumber and claimRef are immutable once set"
// +kubebuilder:validation:XValidation:rule="(self.accessType == 'mount') == has(self.filesystem)",message="filesystem must be set for accessType mount and absent for block"
// +kubebuilder:validation:XValidation:rule="self.accessMode != 'ReadWriteMany' || self.accessType == 'block'",message="accessMode ReadWriteMany needs accessType block: a filesystem has one writer"
// +kubebuilder:validation:XValidation:rule="!has(self.targetOptions) || !has(self.targetOptions.spdkCoreMask) || self.targetBackend == 'spdk'",message="targetOptions.spdkCoreMask needs targetBackend spdk"
// +kubebuilder:validation:XValidation:rule="!has(self.targetOptions) || !has(self.targetOptions.thin) || self.targetBackend == 'spdk'",message="targetOptions.thin needs targetBackend spdk"
// +kubebuilder:validation:XValidation:rule="!has(self.rateLimits) || self.targetBackend == 'spdk'",message="rateLimits needs targetBackend spdk"
// +kubebuilder:validation:XValidation:rule="self.volumeManager == 'partition' || self.targetBackend == 'kernel'",message="volumeManager lvm and lvm-thin need targetBackend kernel"
// +kubebuilder:validation:XValidation:rule="has(self.security) == has(oldSelf.security) && (!has(self.security) || self.security == oldSelf.security)",message="security is immutable"
// +kubebuilder:validation:XValidation:rule="!has(self.security) || !has(self.security.tls) || !self.security.tls || (self.transport == 'tcp' && self.targetBackend == 'kernel')",message="security.tls needs transport tcp and targetBackend kernel"
type NVMePartitionSpec struct {
	// Size in bytes, a multiple of 4 MiB. It may grow; a growth that was not
	// possible is withdrawn by setting it back, at most to
	// status.allocatedCapacity.
	// +kubebuilder:validation:Minimum=4194304
	// +kubebuilder:validation:MultipleOf=4194304
	Size int64 `json:"size"`
	// TargetBackend exports the partition.
	TargetBackend TargetBackend `json:"targetBackend"`
	// VolumeManager creates the backing volume.
	// +kubebuilder:default=partition
	// +optional
	VolumeManager VolumeManager `json:"volumeManager,omitempty"`
	// Transport of the export.
	Transport Transport `json:"transport"`
	// TargetOptions are options of the backend.
	// +optional
	TargetOptions *TargetOptions `json:"targetOptions,omitempty"`

	// RateLimits of a logical volume. They may change while it is in use.
	// +optional
	RateLimits RateLimits `json:"rateLimits,omitempty,omitzero"`
	// IOLimits of the volume's pods. They may change while it is in use. Those of a replica mean nothing.
	// +optional
	IOLimits IOLimits `json:"ioLimits,omitempty,omitzero"`
	// Security is how the volume is protected on the fabric and at rest.
	// +optional
	Security Security `json:"security,omitempty,omitzero"`
	// AccessMode is who may use the volume at once.
	AccessMode AccessMode `json:"accessMode"`
	// AccessType is how a pod sees the volume.
	AccessType AccessType `json:"accessType"`
	// Filesystem is made once, for accessType mount.
	// +optional
	Filesystem FilesystemType `json:"filesystem,omitempty"`
	// RequestFingerprint distinguishes a retry of the request from another one
	// (handle.Fingerprint).
	// +kubebuilder:validation:Pattern=`^[0-9a-f]{64}$`
	// +kubebuilder:validation:MaxLength=64
	RequestFingerprint string `json:"requestFingerprint"`
	// Topology says from where the volume must be reachable.
	// +optional
	Topology *TopologyRequirement `json:"topology,omitempty"`
	// Placement has the rules of the volume's class for where it goes.
	// +optional
	Placement PlacementRules `json:"placement,omitempty,omitzero"`
	// Source is what the volume is a copy of.
	// +optional
	Source *VolumeSource `json:"source,omitempty"`

	// NodeName is the storage node. Set once by distort-manager, together with
	// ParentDeviceSerialNumber and ClaimRef.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +optional
	NodeName string `json:"nodeName,omitempty"`
	// ParentDeviceSerialNumber is the drive.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=20
	// +optional
	ParentDeviceSerialNumber string `json:"parentDeviceSerialNumber,omitempty"`
	// ClaimRef is the claim by which the drive may be used.
	// +optional
	ClaimRef *ObjectReference `json:"claimRef,omitempty"`
	// MovedFrom is the former nodeName, which changes only together with this field. Written by
	// `kubectl distort move`.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	MovedFrom string `json:"movedFrom,omitempty"`
}

// BackendIdentity identifies the backing volume. Deletion goes by it and
// never by a name that merely matches.
type BackendIdentity struct {
	// PartitionUUID is the unique GUID of the GPT partition (kernel backend).
	// +optional
	PartitionUUID string `json:"partitionUUID,omitempty"`
	// LvstoreName and LvstoreUUID are SPDK's logical volume store, or LVM's volume group.
	// +optional
	LvstoreName string `json:"lvstoreName,omitempty"`
	// +optional
	LvstoreUUID string `json:"lvstoreUUID,omitempty"`
	// LvolName and LvolUUID are the logical volume of SPDK or LVM.
	// +optional
	LvolName string `json:"lvolName,omitempty"`
	// +optional
	LvolUUID string `json:"lvolUUID,omitempty"`
}

// NVMePartitionStatus is written by distort-agent, but for condition
// Placed=False.
type NVMePartitionStatus struct {
	// State sums the conditions up in one word.
	// +optional
	State PartitionState `json:"state,omitempty"`
	// ExternalID names the volume outside Kubernetes (identity.ExternalID).
	// +optional
	ExternalID string `json:"externalID,omitempty"`
	// VolumeHandle is the CSI volume ID (package handle).
	// +optional
	VolumeHandle string `json:"volumeHandle,omitempty"`
	// AllocatedCapacity is the size of the backing volume as read back, in bytes.
	// +optional
	AllocatedCapacity int64 `json:"allocatedCapacity,omitempty"`
	// SizeText is that size for people, such as "1.5Gi".
	// +optional
	SizeText string `json:"sizeText,omitempty"`

	// LogicalBlockSize is the size in bytes of the blocks that hosts address with backend
	// kernel. It lets attached hosts wait while the drive is missing.
	// +kubebuilder:validation:Minimum=0
	// +optional
	LogicalBlockSize int64 `json:"logicalBlockSize,omitempty"`

	// SnapshotCapacity is what the Snapshots of a logical volume take of the drive besides,
	// in bytes. With lvm-thin that is the blocks that they hold, each counted once. With SPDK
	// each counts with the size that the volume had.
	// +kubebuilder:validation:Minimum=0
	// +optional
	SnapshotCapacity int64 `json:"snapshotCapacity,omitempty"`

	// RateLimits are those that were last read back from the target.
	// +optional
	RateLimits RateLimits `json:"rateLimits,omitempty,omitzero"`
	// Backend identifies the backing volume.
	// +optional
	Backend *BackendIdentity `json:"backend,omitempty"`
	// NQN of the subsystem.
	// +optional
	NQN string `json:"nqn,omitempty"`
	// NamespaceUUID and NamespaceNGUID are the identity of the NVMe namespace.
	// +optional
	NamespaceUUID string `json:"namespaceUUID,omitempty"`
	// +optional
	NamespaceNGUID string `json:"namespaceNGUID,omitempty"`
	// Portals are the addresses where the target listens.
	// +listType=atomic
	// +optional
	Portals []Portal `json:"portals,omitempty"`
	// Zeroed is true when the backend is known to return zeros for what was
	// never written.
	// +optional
	Zeroed bool `json:"zeroed,omitempty"`
	// Filesystem is the format record, copied from the attachment whose node
	// made it, at the latest before that attachment goes.
	// +optional
	Filesystem *FilesystemStatus `json:"filesystem,omitempty"`
	// Conditions are ClaimAuthorized, Placed, Provisioned, Exported, Resized, Modified and
	// Retained.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	// Verdict is condition Broken. distort-manager writes it, and so it stands beside the
	// list that distort-agent writes as a whole.
	// +optional
	Verdict *metav1.Condition `json:"verdict,omitempty"`
}

// NVMePartition is a volume on one drive,
// exported over NVMe-oF.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,categories=distort
// +kubebuilder:validation:XValidation:rule="self.spec.size >= oldSelf.spec.size || (has(oldSelf.status) && has(oldSelf.status.allocatedCapacity) && self.spec.size >= oldSelf.status.allocatedCapacity)",fieldPath=".spec.size",message="size may only grow, or go back to no less than status.allocatedCapacity"
// +kubebuilder:selectablefield:JSONPath=`.spec.nodeName`
// +kubebuilder:selectablefield:JSONPath=`.spec.parentDeviceSerialNumber`
// +kubebuilder:printcolumn:name="State",type=string,JSONPath=`.status.state`
// +kubebuilder:printcolumn:name="Size",type=string,JSONPath=`.status.sizeText`
// +kubebuilder:printcolumn:name="Backend",type=string,JSONPath=`.spec.targetBackend`
// +kubebuilder:printcolumn:name="Transport",type=string,JSONPath=`.spec.transport`
// +kubebuilder:printcolumn:name="Node",type=string,JSONPath=`.spec.nodeName`
// +kubebuilder:printcolumn:name="Drive",type=string,JSONPath=`.spec.parentDeviceSerialNumber`
// +kubebuilder:printcolumn:name="NQN",type=string,JSONPath=`.status.nqn`,priority=1
// +kubebuilder:printcolumn:name="Broken",type=string,JSONPath=`.status.verdict.reason`
// +kubebuilder:printcolumn:name="Manager",type=string,JSONPath=`.spec.volumeManager`
// +kubebuilder:printcolumn:name="Claim",type=string,JSONPath=`.metadata.annotations.storage\.distort\.io/requested-by`
// +kubebuilder:printcolumn:name="Bytes",type=integer,priority=1,JSONPath=`.spec.size`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type NVMePartition struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec NVMePartitionSpec `json:"spec"`
	// +optional
	Status NVMePartitionStatus `json:"status,omitempty"`
}

// NVMePartitionList is a list of NVMePartition.
// +kubebuilder:object:root=true
type NVMePartitionList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []NVMePartition `json:"items"`
}
