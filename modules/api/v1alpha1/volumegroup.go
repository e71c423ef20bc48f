package v1alpha1

// ThinPoolThresholdPercent is the use of a thin pool's data or metadata from which its drive
// takes no new volume, snapshot or expansion. Data counts only if the drive is overcommitted.
const ThinPoolThresholdPercent = 80

// Condition ThinPoolHealthy of an NVMeDevice: its thin pool can take more. Only drives with an
// active thin pool have it. A StorageNode has it for ZFS pools with thin volumes or overcommit.
// Written by distort-agent.
const (
	ConditionThinPoolHealthy = "ThinPoolHealthy"
	// ReasonThinPoolHasSpace: the pool is below the threshold, or is not overcommitted.
	ReasonThinPoolHasSpace = "ThinPoolHasSpace"
	// ReasonThinPoolNearlyFull: data or metadata is at 80 % or more. Volumes work, and the
	// drive takes nothing new.
	ReasonThinPoolNearlyFull = "ThinPoolNearlyFull"
	// ReasonThinPoolFull: writes that need new space fail until some is freed.
	ReasonThinPoolFull = "ThinPoolFull"
	// ReasonThinPoolFailed: the pool's metadata is read-only or needs a repair.
	ReasonThinPoolFailed = "ThinPoolFailed"
)

// VolumeGroupStatus is what distort-agent last read of a drive's volume group.
type VolumeGroupStatus struct {
	// VolumeManager is the one whose volumes the group holds.
	VolumeManager VolumeManager `json:"volumeManager"`
	// Capacity in bytes of the group, or of its thin pool.
	// +kubebuilder:validation:Minimum=0
	Capacity int64 `json:"capacity"`
	// OrphanedCapacity is the size in bytes of logical volumes that no object owns. It
	// counts as used.
	// +kubebuilder:validation:Minimum=0
	// +optional
	OrphanedCapacity int64 `json:"orphanedCapacity,omitempty"`
	// ThinPool is absent without an active thin pool.
	// +optional
	ThinPool *ThinPoolUsage `json:"thinPool,omitempty"`
}

// ThinPoolUsage is how much of a thin pool is in use, rounded down.
type ThinPoolUsage struct {
	// DataPercent of the pool's blocks hold data.
	// +kubebuilder:validation:Minimum=0
	DataPercent int32 `json:"dataPercent"`
	// MetadataPercent of its metadata is in use.
	// +kubebuilder:validation:Minimum=0
	MetadataPercent int32 `json:"metadataPercent"`
}
