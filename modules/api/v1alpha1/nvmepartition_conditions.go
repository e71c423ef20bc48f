package v1alpha1

// Condition Placed of an NVMePartition: node, drive and claim are chosen.
// False is written by distort-manager, True by distort-agent with the rest of
// what it observed, so that placing costs one write.
const (
	ConditionPlaced = "Placed"
	// ReasonPlaced: spec names node, drive and claim.
	ReasonPlaced = "Placed"
	// ReasonNoCandidate (retryable): no drive can hold the partition; the message
	// counts the reasons.
	ReasonNoCandidate = "NoCandidate"
)

// Condition ClaimAuthorized of an NVMePartition: the live claim on the drive is
// the one that placement chose. Written by distort-agent.
const (
	ConditionClaimAuthorized = "ClaimAuthorized"
	// ReasonClaimMatches: namespace, name and UID of the claim match.
	ReasonClaimMatches = "ClaimMatches"
	// ReasonClaimMismatch (terminal): the drive belongs to another claim.
	ReasonClaimMismatch = "ClaimMismatch"
	// ReasonDeviceMissing (retryable): the drive is not in this node now.
	ReasonDeviceMissing = "DeviceMissing"
)

// Condition Provisioned of an NVMePartition: its backing volume exists. Written by
// distort-agent.
const (
	ConditionProvisioned = "Provisioned"
	// ReasonCarved: the partition was read back.
	ReasonCarved = "Carved"
	// ReasonNoSpace (terminal): no gap of the drive is large enough.
	ReasonNoSpace = "NoSpace"
	// ReasonDriveRefused (terminal): the drive carries somebody else's data, or
	// is in use; the message names it.
	ReasonDriveRefused = "DriveRefused"
	// ReasonDataLoss (terminal): a recorded backing volume is not on the drive any more; it
	// is never recreated under the same identity.
	ReasonDataLoss = "DataLoss"
	// ReasonHandleUnknown (retryable): the object comes from a backup that lacks the annotation
	// storage.distort.io/handle, and waits for its PersistentVolume. Condition ReadyToUse of a
	// Snapshot has this reason until an administrator sets the annotation.
	ReasonHandleUnknown = "HandleUnknown"
	// ReasonDuplicateObject (retryable): the object was restored or recovered, and another one has its
	// data; the message names that. Deleting this one erases nothing.
	ReasonDuplicateObject = "DuplicateObject"
	// ReasonCarveFailed (retryable): the tools failed; the message says how.
	ReasonCarveFailed = "CarveFailed"
	// ReasonZeroing (retryable): the space is being zeroed; the message says how far that
	// is. Condition Resized has this reason too.
	ReasonZeroing = "Zeroing"
	// ReasonBackendUnsupported (terminal): this agent does not have the backend.
	ReasonBackendUnsupported = "BackendUnsupported"
)

// Condition Exported of an NVMePartition: the target was read back and is
// in the desired state. Written by distort-agent.
const (
	ConditionExported = "Exported"
	// ReasonExported: the target listens on every portal.
	ReasonExported = "Exported"
	// ReasonNoPortal (retryable): the node has no usable address for the
	// transport.
	ReasonNoPortal = "NoPortal"
	// ReasonExportFailed (retryable): the target refused; the message says what.
	ReasonExportFailed = "ExportFailed"
	// ReasonDeleting: the partition is being deleted; the message says what it
	// waits for.
	ReasonDeleting = "Deleting"
	// ReasonHostsConnected: the partition is being deleted, and stays as long as
	// hosts are connected to its export, whom no attachment admits; the message
	// names them.
	ReasonHostsConnected = "HostsConnected"
	// ReasonSnapshotsRemain: the volume was deleted. Its object stays until its snapshots
	// are deleted too, and keeps the drive and the capacity for them.
	ReasonSnapshotsRemain = "SnapshotsRemain"
	// ReasonMoving: the export was removed, since the volume has the annotation
	// storage.distort.io/moving-from. `kubectl distort move` removes that when it has finished.
	ReasonMoving = "Moving"
)

// Condition Resized of an NVMePartition: the backing volume has the size that spec asks
// for, and the target serves all of it. Only partitions that were asked to grow
// have it; observedGeneration says which spec it speaks of. Written by
// distort-agent.
const (
	ConditionResized = "Resized"
	// ReasonResized: backing volume and target were read back with the new size.
	ReasonResized = "Resized"
	// ReasonGrowthNoSpace (terminal until space behind the partition becomes free, or
	// spec changes): the space behind the partition does not suffice, or is kept for
	// partitions that were placed before; the message has the numbers. Nothing was
	// changed.
	ReasonGrowthNoSpace = "GrowthNoSpace"
	// ReasonResizeFailed (retryable): tools or target failed; the message says how.
	ReasonResizeFailed = "ResizeFailed"
)
