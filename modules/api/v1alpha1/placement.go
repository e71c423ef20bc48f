package v1alpha1

// Spread says whether the volumes of one application's replicas go to different places.
// +kubebuilder:validation:Enum=preferred;required;off
type Spread string

// The ways to spread volumes.
const (
	// SpreadPreferred places a volume where it has the fewest siblings: by failure domain, then
	// by node, then by drive or pool.
	SpreadPreferred Spread = "preferred"
	// SpreadRequired refuses every failure domain that has a sibling.
	SpreadRequired Spread = "required"
	// SpreadOff ignores siblings.
	SpreadOff Spread = "off"
)

// PlacementRules say where a volume may go. Only followPodAfterSeconds and moveToExpand move a volume that is placed.
type PlacementRules struct {
	// NodeSelector is a label selector, as kubectl takes it, for the Kubernetes nodes that may
	// store the volume.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	NodeSelector string `json:"nodeSelector,omitempty"`
	// DriveSelector is the same for drives. A drive has the labels of its NVMeDevice and of its
	// NVMeDeviceClaim.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	DriveSelector string `json:"driveSelector,omitempty"`
	// Spread is how the volume is kept apart from its siblings; absent means preferred.
	// +optional
	Spread Spread `json:"spread,omitempty"`
	// FailureDomain is the node label whose values are the failure domains; absent means that
	// each node is one.
	// +kubebuilder:validation:MaxLength=317
	// +optional
	FailureDomain string `json:"failureDomain,omitempty"`
	// SpreadGroup is the same for all siblings. Without it, the siblings are the volumes whose
	// claims are named as those of one StatefulSet template.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	SpreadGroup string `json:"spreadGroup,omitempty"`
	// TogetherGroup is the same for all volumes that must be on one drive or pool.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	TogetherGroup string `json:"togetherGroup,omitempty"`
	// PreferredNode is the node of the claim's first pod, if the volume should be stored there.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	PreferredNode string `json:"preferredNode,omitempty"`
	// MoveToExpand lets a volume that cannot expand in place be migrated to where it can.
	// +optional
	MoveToExpand bool `json:"moveToExpand,omitempty"`
	// FollowPodAfterSeconds is how long pods must have used the volume on another storage node before the volume, or
	// one of its replicas, is migrated there. Absent means never.
	// +kubebuilder:validation:Minimum=1
	// +optional
	FollowPodAfterSeconds int32 `json:"followPodAfterSeconds,omitempty"`
}

// DriveLayout is how a drive is divided into volumes: by GPT partitions, by LVM with or without a
// thin pool, or by SPDK's logical volumes.
// +kubebuilder:validation:Enum=partition;lvm;lvm-thin;lvol
type DriveLayout string

// The layouts.
const (
	LayoutPartition DriveLayout = "partition"
	LayoutLVM       DriveLayout = "lvm"
	LayoutLVMThin   DriveLayout = "lvm-thin"
	LayoutLvol      DriveLayout = "lvol"
)
