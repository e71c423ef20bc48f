package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// DeviceState reports whether a drive can be claimed.
// +kubebuilder:validation:Enum=Available;Claimed;Unavailable
type DeviceState string

// Device states.
const (
	DeviceAvailable   DeviceState = "Available"
	DeviceClaimed     DeviceState = "Claimed"
	DeviceUnavailable DeviceState = "Unavailable"
)

// ActiveBackend is the lock between backends on one drive: it changes only
// while the drive holds no partition.
// +kubebuilder:validation:Enum=none;kernel;spdk
type ActiveBackend string

// Active backends.
const (
	ActiveBackendNone   ActiveBackend = "none"
	ActiveBackendKernel ActiveBackend = "kernel"
	ActiveBackendSPDK   ActiveBackend = "spdk"
)

// Condition HardwareAvailable of an NVMeDevice: a complete scan of its node saw
// the drive. Written by distort-agent.
const (
	ConditionHardwareAvailable = "HardwareAvailable"
	// ReasonDiscovered: the last scan saw the drive.
	ReasonDiscovered = "Discovered"
	// ReasonNotFound: a complete scan did not see the drive.
	ReasonNotFound = "NotFound"
	// ReasonDuplicateSerial: another drive reports the same serial number; both
	// are refused.
	ReasonDuplicateSerial = "DuplicateSerial"
	// ReasonNoNamespace: the controller has no usable namespace, or a named block
	// device is read-only or offline.
	ReasonNoNamespace = "NoNamespace"
)

// Condition MediaUsable of an NVMeDevice: the drive carries nothing that
// DISTORT did not write. Written by distort-agent.
const (
	ConditionMediaUsable = "MediaUsable"
	// ReasonBlank: neither blkid nor wipefs finds a signature.
	ReasonBlank = "Blank"
	// ReasonOwnLabel: the drive has the partition table or the volume group that DISTORT wrote.
	ReasonOwnLabel = "OwnLabel"
	// ReasonForeignSignature: somebody else's data; the message names it.
	ReasonForeignSignature = "ForeignSignature"
	// ReasonInUse: the drive or a part of it is mounted, held or swapped to.
	ReasonInUse = "InUse"
	// ReasonProbeFailed: the drive could not be read.
	ReasonProbeFailed = "ProbeFailed"
)

// Condition Audited of an NVMeDevice: what its partition table holds is what
// the NVMePartitions on the drive say. Only drives that are blank or have
// DISTORT's partition table or volume group have it. Written by distort-agent.
const (
	ConditionAudited = "Audited"
	// ReasonAuditClean: table and objects agree.
	ReasonAuditClean = "Clean"
	// ReasonStrangersFound: there is something that no object asks for; the message
	// names it. It is never touched.
	ReasonStrangersFound = "StrangersFound"
	// ReasonPartsMissing: something that objects ask for is not there and could not
	// be made good; the message names it, and the objects' own conditions say more.
	ReasonPartsMissing = "PartsMissing"
)

// Condition Healthy of an NVMeDevice: its health log has no critical warning. A drive for which it is False
// takes no new volumes. Other block devices than NVMe drives do not have it. Written by distort-agent.
const (
	ConditionHealthy = "Healthy"
	// ReasonNoWarning: the drive reports nothing wrong.
	ReasonNoWarning = "NoWarning"
	// ReasonDriveWorn: it has no warning, but has used up its rated endurance or has had media errors.
	ReasonDriveWorn = "DriveWorn"
	// ReasonDriveTemperature (retryable): it is too hot or too cold.
	ReasonDriveTemperature = "DriveTemperature"
	// ReasonDriveFailing (terminal): its spare blocks run out, it is unreliable or read-only, or its protection
	// against a power loss has failed.
	ReasonDriveFailing = "DriveFailing"
)

// Annotations of an NVMeDevice by which `kubectl distort wipe` has the signatures of others removed.
const (
	// WipeAnnotation asks distort-agent to remove foreign signatures from the drive. The agent removes the annotation, and
	// wipes the drive only if it still finds what the administrator has seen.
	//
	//   - Annotation on: NVMeDevice
	//   - Set by: `kubectl distort wipe`
	//   - Value: the message of the condition `MediaUsable` that the administrator has seen
	WipeAnnotation = "storage.distort.io/wipe"
	// WipeResultAnnotation reports the result of a wipe to `kubectl distort wipe`.
	//
	//   - Annotation on: NVMeDevice
	//   - Set by: distort-agent
	//   - Value: `done`, or an error message
	WipeResultAnnotation = "storage.distort.io/wipe-result"
	// WipeDone says that the drive was probed again and is blank.
	WipeDone = "done"
)

// NVMeDeviceSpec is what distort-agent found.
// +kubebuilder:validation:XValidation:rule="self.nodeName == oldSelf.nodeName",message="nodeName is immutable"
// +kubebuilder:validation:XValidation:rule="self.serialNumber == oldSelf.serialNumber",message="serialNumber is immutable"
// +kubebuilder:validation:XValidation:rule="has(self.pciAddress) != has(self.blockDevicePath)",message="exactly one of pciAddress and blockDevicePath must be set"
type NVMeDeviceSpec struct {
	// NodeName is the node that the drive is in.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	NodeName string `json:"nodeName"`
	// PCIAddress is the drive's PCI function, such as 0000:3b:00.0. It may
	// change when the drive moves to another slot. A named block device has none.
	// +kubebuilder:validation:Pattern=`^[0-9a-f]{4,8}:[0-9a-f]{2}:[0-9a-f]{2}\.[0-7]$`
	// +kubebuilder:validation:MaxLength=16
	// +optional
	PCIAddress string `json:"pciAddress,omitempty"`
	// BlockDevicePath is the path by which an administrator named a loop device, virtio
	// disk, SATA/SCSI disk or partition for the inventory. Only backend kernel serves such a device.
	// +kubebuilder:validation:Pattern=`^/dev/[!-~]+$`
	// +kubebuilder:validation:MaxLength=512
	// +optional
	BlockDevicePath string `json:"blockDevicePath,omitempty"`
	// SerialNumber is the exact serial number: the drive's identity. It is derived
	// for a named block device that has none of at most 20 characters.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=20
	SerialNumber string `json:"serialNumber"`
	// DetectedSerialNumber is set for a drive that has kept its serial number through a change of its node's name, its
	// slot or the agent's settings. It is the one that the drive would get if it were new.
	// +kubebuilder:validation:MaxLength=20
	// +optional
	DetectedSerialNumber string `json:"detectedSerialNumber,omitempty"`
	// CopyOf is the serial number of another drive whose layout this one has. The copy may be outdated, so it does
	// not take that drive's place while this object exists.
	// +kubebuilder:validation:MaxLength=20
	// +optional
	CopyOf string `json:"copyOf,omitempty"`
	// Model is the drive's model number.
	// +kubebuilder:validation:MaxLength=40
	// +optional
	Model string `json:"model,omitempty"`
	// NamespaceID is set for an NVMe namespace whose serial number is derived: any but the first one, and each of a
	// drive whose own serial number is shared. Only backend kernel serves it.
	// +optional
	NamespaceID int64 `json:"namespaceID,omitempty"`
	// LogicalBlockSize is the size of its sectors in bytes.
	// +optional
	LogicalBlockSize int64 `json:"logicalBlockSize,omitempty"`
	// TotalText is totalCapacity for people, such as "3.5Ti".
	// +optional
	TotalText string `json:"totalText,omitempty"`
	// TotalCapacity is the allocatable size in bytes (capacity.Allocatable).
	// +kubebuilder:validation:Minimum=0
	TotalCapacity int64 `json:"totalCapacity"`
	// NUMANode is the NUMA node of the drive's slot; absent when unknown.
	// +kubebuilder:validation:Minimum=0
	// +optional
	NUMANode *int32 `json:"numaNode,omitempty"`
}

// MaxReservations is how many partitions a drive can hold at most.
const MaxReservations = 1024

// Reservation is the space on a drive that one partition has, or is about to get.
type Reservation struct {
	// The partition, in one life.
	ObjectReference `json:",inline"`
	// Size in bytes that is kept for the partition.
	// +kubebuilder:validation:Minimum=0
	Size int64 `json:"size"`
	// TargetBackend of the partition: a drive has partitions of one backend.
	TargetBackend TargetBackend `json:"targetBackend"`
	// VolumeManager of the partition; absent means partition.
	// +optional
	VolumeManager VolumeManager `json:"volumeManager,omitempty"`
}

// Tally stands for a set of partitions, in the same few bytes however many they are.
type Tally struct {
	// Count is how many they are.
	// +kubebuilder:validation:Minimum=1
	Count int32 `json:"count"`
	// Digest distinguishes the set from any other: the exclusive or of the first eight bytes
	// of the SHA-256 of each partition's UID, in hexadecimal.
	// +kubebuilder:validation:MaxLength=16
	Digest string `json:"digest"`
}

// NVMeDeviceStatus is who owns the drive and what is left of it.
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.claimRef) || (has(self.claimRef) && self.claimRef == oldSelf.claimRef) || (!has(self.tally) && (!has(self.reservations) || size(self.reservations) == 0))",message="claimRef is immutable while the drive has reservations or a tally"
type NVMeDeviceStatus struct {
	// State reports whether the drive can be claimed. Written by distort-manager.
	// +optional
	State DeviceState `json:"state,omitempty"`
	// ClaimRef is the claim that owns the drive. Written by distort-manager.
	// +optional
	ClaimRef *ObjectReference `json:"claimRef,omitempty"`
	// OvercommitRatio is that of the claim. Written by distort-manager.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	// +optional
	OvercommitRatio float64 `json:"overcommitRatio,omitempty"`
	// FreeCapacity is what placement can still give in bytes. Written by
	// distort-manager.
	// +kubebuilder:validation:Minimum=0
	// +optional
	FreeCapacity *int64 `json:"freeCapacity,omitempty"`
	// FreeText is freeCapacity for people.
	// +optional
	FreeText string `json:"freeText,omitempty"`
	// Zeroing is how the space of volumes is erased: WriteZeroes, DiscardAndVerify or Overwrite. Written by distort-agent.
	// +optional
	Zeroing string `json:"zeroing,omitempty"`
	// VolatileWriteCache is true for an NVMe drive that has one. The agent switches it off when a volume of a partition or
	// of linear LVM is attached, which makes the writes of some drives slow. Written by distort-agent.
	// +optional
	VolatileWriteCache bool `json:"volatileWriteCache,omitempty"`
	// Reservations are the partitions that were last given space on the drive, in
	// the order of their UIDs. A reservation is written, under the resourceVersion
	// that the decision was made with, before the partition is placed; a later write
	// moves it to Tally. It also goes when its partition is gone or is placed
	// elsewhere. Written by distort-manager.
	// +kubebuilder:validation:MaxItems=1024
	// The API server refuses a second one of the same UID.
	// +listType=map
	// +listMapKey=uid
	// +optional
	Reservations []Reservation `json:"reservations,omitempty"`
	// Tally stands for the other partitions on the drive; absent when there is none.
	// Whoever adds a reservation has seen them all. Written by distort-manager.
	// +optional
	Tally Tally `json:"tally,omitzero"`
	// LargestFreeExtent is the largest contiguous space in bytes that one new
	// partition could get, as distort-agent last saw it: partitions that are
	// placed but not created yet are still to come out of it, and what was created
	// since the agent's last scan too. 0 or absent means that it is not known,
	// unless partitionLimit is set. Written by distort-agent.
	// +kubebuilder:validation:Minimum=0
	// +optional
	LargestFreeExtent int64 `json:"largestFreeExtent,omitempty"`
	// PartitionLimit is how many NVMePartitions of backend kernel the drive's partition
	// table can hold: its 128 entries, less those that belong to no NVMePartition. It is
	// absent when the agent has not read a table. Written by distort-agent.
	// +kubebuilder:validation:Minimum=0
	// +optional
	PartitionLimit *int32 `json:"partitionLimit,omitempty"`

	// VolumeGroup is DISTORT's LVM volume group, if the drive has one. Written by distort-agent.
	// +optional
	VolumeGroup *VolumeGroupStatus `json:"volumeGroup,omitempty"`

	// Orphans are the first 256 volumes and snapshots on the drive that no object owns. Written
	// by distort-agent.
	// +kubebuilder:validation:MaxItems=256
	// +listType=atomic
	// +optional
	Orphans []Orphan `json:"orphans,omitempty"`
	// OrphanedCapacity is the size in bytes of all orphans, listed or not. It counts as used. Written
	// by distort-agent.
	// +kubebuilder:validation:Minimum=0
	// +optional
	OrphanedCapacity int64 `json:"orphanedCapacity,omitempty"`
	// ActiveBackend is the backend that has partitions on the drive. Written by
	// distort-agent.
	// +optional
	ActiveBackend ActiveBackend `json:"activeBackend,omitempty"`
	// Conditions are HardwareAvailable, MediaUsable, Healthy, Audited and ThinPoolHealthy. Written by
	// distort-agent.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// Occupied reports whether some partition has space on the drive, or is about to get it.
func (s *NVMeDeviceStatus) Occupied() bool { return len(s.Reservations) > 0 || s.Tally.Count > 0 }

// NVMeDevice is a local NVMe drive of a storage node, or a block device that an
// administrator named for the inventory.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=distort
// +kubebuilder:selectablefield:JSONPath=`.spec.nodeName`
// +kubebuilder:selectablefield:JSONPath=`.spec.serialNumber`
// +kubebuilder:printcolumn:name="Node",type=string,JSONPath=`.spec.nodeName`
// +kubebuilder:printcolumn:name="Serial",type=string,JSONPath=`.spec.serialNumber`
// +kubebuilder:printcolumn:name="State",type=string,JSONPath=`.status.state`
// +kubebuilder:printcolumn:name="Claim",type=string,JSONPath=`.status.claimRef.name`
// +kubebuilder:printcolumn:name="Backend",type=string,JSONPath=`.status.activeBackend`
// +kubebuilder:printcolumn:name="Total",type=string,JSONPath=`.spec.totalText`
// +kubebuilder:printcolumn:name="Free",type=string,JSONPath=`.status.freeText`
// +kubebuilder:printcolumn:name="Thin%",type=integer,JSONPath=`.status.volumeGroup.thinPool.dataPercent`,priority=1
// +kubebuilder:printcolumn:name="Media",type=string,JSONPath=`.status.conditions[?(@.type=="MediaUsable")].reason`,priority=1
// +kubebuilder:printcolumn:name="Model",type=string,JSONPath=`.spec.model`,priority=1
// +kubebuilder:printcolumn:name="PCI",type=string,JSONPath=`.spec.pciAddress`,priority=1
// +kubebuilder:printcolumn:name="Path",type=string,JSONPath=`.spec.blockDevicePath`,priority=1
// +kubebuilder:printcolumn:name="Health",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Healthy")].reason`
// +kubebuilder:printcolumn:name="Zeroing",type=string,priority=1,JSONPath=`.status.zeroing`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type NVMeDevice struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec NVMeDeviceSpec `json:"spec"`
	// +optional
	Status NVMeDeviceStatus `json:"status,omitempty"`
}

// NVMeDeviceList is a list of NVMeDevice.
// +kubebuilder:object:root=true
type NVMeDeviceList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []NVMeDevice `json:"items"`
}
