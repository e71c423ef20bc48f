package drive

import (
	"fmt"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Spec is a volume that should exist on a drive.
type Spec struct {
	// UUID is its identity on the drive (identity.PartitionUUID).
	UUID string
	// Name is the volume's external ID (identity.ExternalID): a label for administrators.
	Name string
	// SizeBytes is its exact size, a multiple of capacity.Unit.
	SizeBytes int64
	// Label is the text of its medium.Label, which is written when it is created.
	Label string
}

// Volume is a partition or logical volume that exists on a drive.
type Volume struct {
	UUID       string
	Name       string
	Number     int // of the partition; changes when a volume is deleted and recreated
	StartBytes int64
	SizeBytes  int64
	// DevicePath is the block device; empty while the kernel does not know it.
	DevicePath string
	Dev        inventory.DevNum // of DevicePath
	// Zeroed is true if every byte of a partition read zero when it was created.
	Zeroed bool
	// StoreUUID is the store of a logical volume, which has no number
	// and no start; empty for a partition.
	StoreUUID string
}

// Orphan describes the volume with the label that was found for it, unless that is another's.
func (v Volume) Orphan(of backend.Name, label string) v1alpha1.Orphan {
	return v1alpha1.Orphan{Name: v.Name, ID: v.UUID, Backend: string(of), Size: v.SizeBytes, Label: storage.OwnLabel(label, v.Name)}
}

// Contents is what a drive holds.
type Contents struct {
	// Volumes are DISTORT's, by their start.
	Volumes []Volume
	// Others describes, one by one, the entries that DISTORT did not create.
	Others []string
	// LargestFree is the largest volume in bytes that Create could still create.
	LargestFree int64
	// Entries is how many volumes and others the table can hold; 0 where there is no table.
	Entries int
	// Group is set if the drive has a volume group.
	Group *Group
}

// Group is a volume group of LVM.
type Group struct {
	Manager v1alpha1.VolumeManager
	// CapacityBytes is the size of the group, or of its thin pool.
	CapacityBytes int64
	// PromisedBytes is the size of its volumes, and what their snapshots hold.
	PromisedBytes int64
	// Pool is nil without an active thin pool.
	Pool *ThinPool
}

// ThinPool is the state of a thin pool.
type ThinPool struct {
	v1alpha1.ThinPoolUsage
	// Full is true if writes fail for lack of data space.
	Full bool
	// Fault is what else LVM finds wrong; empty if nothing.
	Fault string
}

// NoSpaceError says what was asked for and what there is, all in bytes.
type NoSpaceError struct {
	Serial  string
	Wanted  int64
	Largest int64 // largest gap after alignment
	Free    int64 // sum of all gaps after alignment
	Reason  string
}

func (e *NoSpaceError) Error() string {
	s := fmt.Sprintf("%v %q: wanted %d bytes, largest gap %d bytes, free %d bytes", storage.ErrNoSpace, e.Serial, e.Wanted, e.Largest, e.Free)
	if e.Reason != "" {
		s += ": " + e.Reason
	}
	return s
}

// Is makes errors.Is(err, storage.ErrNoSpace) true.
func (e *NoSpaceError) Is(target error) bool { return target == storage.ErrNoSpace }

// PromptBytes is the most that the first call of a deletion zeroes. The status of a larger volume
// then says that it is being zeroed, which is what DeleteVolume waits for.
const PromptBytes = 1 << 30

// ZeroingError says how many bytes are still to be zeroed.
type ZeroingError struct {
	Serial string
	Left   int64
}

func (e *ZeroingError) Error() string {
	return fmt.Sprintf("%v drive %q: %d MiB left", storage.ErrZeroing, e.Serial, e.Left>>20)
}

// Is makes errors.Is(err, storage.ErrZeroing) true.
func (e *ZeroingError) Is(target error) bool { return target == storage.ErrZeroing }
