package eligibility

import (
	"math"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Room is what is left of a drive.
type Room struct {
	// Holders are the backends that have or will have partitions on the drive.
	Holders []v1alpha1.TargetBackend
	// VolumeManagers are the same for volume managers.
	VolumeManagers []v1alpha1.VolumeManager
	// Free is the space left in bytes, for the drive's volume manager if it has one.
	Free int64
	// LinearFree and ThinFree are Free for the volume managers lvm and lvm-thin.
	LinearFree, ThinFree int64
	// ThinPoolFull is true when condition ThinPoolHealthy is false.
	ThinPoolFull bool
	// Contiguous is how much of it in bytes is certain to be in one piece, once
	// everything that is placed but not allocated yet has taken its part.
	Contiguous int64
	// Full is true when the drive holds as many partitions as it can.
	Full bool
	// TableFull is true when its partition table does, which limits GPT partitions only.
	TableFull bool
	// KernelOnly is true for a named block device and a namespace with a derived serial number, which SPDK cannot serve.
	KernelOnly bool
}

// RoomOf is what this load leaves of a drive.
func RoomOf(device *v1alpha1.NVMeDevice, load Load) Room {
	left := func(m v1alpha1.VolumeManager) int64 { return max(0, Capacity(device, m)-load.Used) }
	room := Room{
		Holders: load.Holders, VolumeManagers: load.VolumeManagers, Contiguous: math.MaxInt64,
		Free: left(v1alpha1.VolumeManagerPartition), LinearFree: left(v1alpha1.VolumeManagerLVM), ThinFree: left(v1alpha1.VolumeManagerLVMThin),
		Full: load.Partitions >= v1alpha1.MaxReservations, KernelOnly: device.Spec.BlockDevicePath != "" || device.Spec.NamespaceID != 0,
		ThinPoolFull: meta.IsStatusConditionFalse(device.Status.Conditions, v1alpha1.ConditionThinPoolHealthy),
	}
	if room.ThinPoolFull {
		room.ThinFree = 0
	}
	if len(load.VolumeManagers) == 1 {
		room.Free = room.freeFor(load.VolumeManagers[0])
	}
	limit := device.Status.PartitionLimit
	room.TableFull = limit != nil && load.Partitions >= int(*limit)
	if largest := device.Status.LargestFreeExtent; largest > 0 || limit != nil {
		room.Contiguous = max(0, largest-load.Uncarved)
	}
	return room
}

// Capacity is the size in bytes that the volumes and snapshots of a volume manager may have
// together on a drive.
func Capacity(device *v1alpha1.NVMeDevice, m v1alpha1.VolumeManager) int64 {
	b := backend.For(v1alpha1.KindNVMePartition, "", m)
	if !b.VolumeGroup {
		return device.Spec.TotalCapacity
	}
	size := capacity.LVM(device.Spec.TotalCapacity)
	if g := device.Status.VolumeGroup; g != nil {
		size = min(size, g.Capacity)
	}
	if b.Thin {
		return capacity.Overcommitted(size, device.Status.OvercommitRatio)
	}
	return size
}

// Fits reports whether a drive can hold the whole load.
func Fits(device *v1alpha1.NVMeDevice, load Load) bool {
	if len(load.Holders) != 1 || len(load.VolumeManagers) != 1 || load.Partitions > v1alpha1.MaxReservations {
		return false
	}
	m, largest := load.VolumeManagers[0], device.Status.LargestFreeExtent
	return load.Used <= Capacity(device, m) && (largest == 0 || load.Uncarved <= largest || backend.For(v1alpha1.KindNVMePartition, "", m).VolumeGroup)
}

func (r *Room) freeFor(m v1alpha1.VolumeManager) int64 {
	switch m {
	case v1alpha1.VolumeManagerLVM:
		return r.LinearFree
	case v1alpha1.VolumeManagerLVMThin:
		return r.ThinFree
	default:
		return r.Free
	}
}

// Refuses is RefusesBackend for a target's default volume manager.
func (r *Room) Refuses(target v1alpha1.TargetBackend, size int64) Reason {
	return r.RefusesBackend(new(defaultOf(target)), size)
}

func defaultOf(target v1alpha1.TargetBackend) backend.Backend {
	b := backend.For(v1alpha1.KindNVMePartition, target, "")
	b.Target = target
	return b
}

// RefusesBackend is why a volume of this size in bytes and this backend does not go there.
func (r *Room) RefusesBackend(b *backend.Backend, size int64) Reason {
	switch {
	case r.KernelOnly && b.NeedsPCIe:
		return NotPCIe
	case slices.ContainsFunc(r.Holders, func(t v1alpha1.TargetBackend) bool { return t != b.Target }):
		return BackendElsewhere
	case slices.ContainsFunc(r.VolumeManagers, func(m v1alpha1.VolumeManager) bool { return m != managerOf(b.VolumeManager) }):
		return OtherVolumeManager
	case r.Full, r.TableFull && b.PartitionTable:
		return TooManyPartitions
	case r.ThinPoolFull && b.Thin:
		return ThinPoolFull
	case r.freeFor(b.VolumeManager) < size:
		return NoSpace
	case r.Contiguous < size && !b.VolumeGroup:
		return Fragmented
	}
	return ""
}

// For is ForBackend for a target's default volume manager.
func (r *Room) For(target v1alpha1.TargetBackend) (total, largest int64) {
	return r.ForBackend(new(defaultOf(target)))
}

// ForBackend is the space in bytes that volumes of this backend can fill, and the size of
// the largest one that is not refused.
func (r *Room) ForBackend(b *backend.Backend) (total, largest int64) {
	if r.RefusesBackend(b, 0) != "" {
		return 0, 0
	}
	total = whole(r.freeFor(b.VolumeManager))
	if b.VolumeGroup {
		return total, total
	}
	return total, min(total, whole(r.Contiguous))
}

// whole is the part of a space in bytes that volumes can fill.
func whole(bytes int64) int64 { return bytes / capacity.Unit * capacity.Unit }
