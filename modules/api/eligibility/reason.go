// Package eligibility has the rules by which drives, pools and storage nodes hold new
// volumes. distort-manager places by them and distort-csi answers
// GetCapacity by them, so that what is promised can be placed.
package eligibility

import "github.com/distort-io/distort/modules/api/v1alpha1"

// Reason says why a drive or pool cannot hold a volume, in words that fit after a
// count: "2 insufficient space". The empty Reason means that it can.
type Reason string

// Reasons that concern a drive whatever is asked of it.
const (
	DriveUnclaimed   Reason = "not claimed"
	ClaimInactive    Reason = "claim not active"
	DuplicateSerial  Reason = "serial number not unique"
	DriveUnavailable Reason = "drive not available"
	DriveUnusable    Reason = "drive content not usable"
	DriveCordoned    Reason = "drive cordoned"
	DriveUnhealthy   Reason = "drive has a critical warning"
	DriveEvacuated   Reason = "drive being evacuated"
)

// Reasons that concern a pool whatever is asked of it.
const (
	DuplicatePool Reason = "pool declared by several storage nodes"
	PoolNotReady  Reason = "pool not ready"
	PoolCordoned  Reason = "pool cordoned"
)

// Reasons that concern every drive, or every pool, of a node.
const (
	NodeUnknown         Reason = "storage node unknown"
	NodeNotReady        Reason = "storage node not ready"
	InventoryIncomplete Reason = "inventory of drives incomplete"
	NodeDisabled        Reason = "storage node disabled"
	NodeCordoned        Reason = "storage node cordoned"
	NodeEvacuated       Reason = "storage node being evacuated"
)

// Reasons that depend on what is asked.
const (
	NoRDMAPortal       Reason = "no rdma portal"
	NoTCPPortal        Reason = "no tcp portal"
	NoNFSPortal        Reason = "no nfs portal"
	OtherPool          Reason = "pool of another name"
	NoBackend          Reason = "backend not served"
	BackendElsewhere   Reason = "held by another backend"
	NoVolumeManager    Reason = "volume manager not served"
	OtherVolumeManager Reason = "held by another volume manager"
	ThinPoolFull       Reason = "thin pool nearly full or failed"
	TooManyPartitions  Reason = "too many partitions"
	NoSpace            Reason = "insufficient space"
	// NotPCIe: SPDK drives PCIe NVMe controllers, and a named block device is none.
	NotPCIe Reason = "spdk needs a PCIe NVMe drive"
	// Fragmented: the space is there, but perhaps not in one piece.
	Fragmented Reason = "free space fragmented"
	// TooManyVolumes: they wait for a sample of the pools that contains them.
	TooManyVolumes Reason = "too many new volumes"
)

// Reasons that follow from a Selection.
const (
	NodeNotSelected  Reason = "not matching node-selector"
	DriveNotSelected Reason = "not matching drive-selector"
	NoFailureDomain  Reason = "on a node without the failure-domain label"
	OtherLayout      Reason = "claimed for another layout"
)

func noPortal(transport v1alpha1.Transport) Reason {
	return Reason("no " + string(transport) + " portal")
}
