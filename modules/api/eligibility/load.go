package eligibility

import (
	"cmp"
	"math"
	"slices"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Share is what one partition takes of its drive.
type Share struct {
	Backend v1alpha1.TargetBackend
	// VolumeManager is empty for partition.
	VolumeManager v1alpha1.VolumeManager
	// Size in bytes that is taken, and how much of it is not allocated yet.
	Size, Uncarved int64
}

// ShareOf reads what a partition takes of the drive that it is placed on, with its
// snapshots.
func ShareOf(p *v1alpha1.NVMePartition) Share {
	size := Rounded(max(p.Spec.Size, p.Status.AllocatedCapacity))
	if v1alpha1.OnlySnapshotsRemain(p) {
		size = 0
	}
	s := Share{Backend: p.Spec.TargetBackend, Size: capacity.Sum(size, p.Status.SnapshotCapacity), Uncarved: size - min(size, p.Status.AllocatedCapacity)}
	if p.Spec.VolumeManager != v1alpha1.VolumeManagerPartition {
		s.VolumeManager = p.Spec.VolumeManager
	}
	return s
}

// ReservedShare is what a partition will take that a drive is only reserved for.
func ReservedShare(r *v1alpha1.Reservation) Share {
	return Share{Backend: r.TargetBackend, VolumeManager: r.VolumeManager, Size: r.Size, Uncarved: r.Size}
}

// Rounded is the size in bytes that a partition takes. One that cannot be
// rounded takes everything, so that a mistake never looks like free space.
func Rounded(bytes int64) int64 {
	size, err := capacity.RoundUp(bytes)
	if err != nil {
		return math.MaxInt64
	}
	return size
}

// Load is the sum of the shares of a drive; see LoadOf.
type Load struct {
	// Used and Uncarved are in bytes.
	Used, Uncarved int64
	Partitions     int
	// Holders are the backends that have or will have partitions on the drive, in
	// order.
	Holders []v1alpha1.TargetBackend
	// VolumeManagers are the same for volume managers.
	VolumeManagers []v1alpha1.VolumeManager
}

// LoadOf is the load of a drive without partitions: the backend that holds it, and what its
// agent found on it that no object owns.
func LoadOf(device *v1alpha1.NVMeDevice) Load {
	var l Load
	status := &device.Status
	if b := status.ActiveBackend; b != "" && b != v1alpha1.ActiveBackendNone {
		l.Holders = with(l.Holders, v1alpha1.TargetBackend(b))
	}
	l.Used = status.OrphanedCapacity
	if len(status.Orphans) > 0 {
		l.Holders = with(l.Holders, backend.Named(backend.Name(status.Orphans[0].Backend)).Target)
	}
	if g := status.VolumeGroup; g != nil {
		l.Used, l.VolumeManagers = g.OrphanedCapacity, with(l.VolumeManagers, g.VolumeManager)
	} else if limit := status.PartitionLimit; limit != nil && *limit < tableEntries && (*limit > 0 || len(status.Orphans) > 0) {
		l.VolumeManagers = with(l.VolumeManagers, v1alpha1.VolumeManagerPartition)
	}
	return l
}

// tableEntries is the PartitionLimit of a table without orphans. A drive that is itself a partition has no table, and the limit 0.
const tableEntries = 128

// Add counts one more share.
func (l *Load) Add(s Share) {
	l.Used, l.Uncarved = capacity.Sum(l.Used, s.Size), capacity.Sum(l.Uncarved, s.Uncarved)
	l.Partitions++
	l.Holders, l.VolumeManagers = with(l.Holders, s.Backend), with(l.VolumeManagers, managerOf(s.VolumeManager))
}

func managerOf(m v1alpha1.VolumeManager) v1alpha1.VolumeManager {
	return cmp.Or(m, v1alpha1.VolumeManagerPartition)
}

// with adds a value to a sorted set.
func with[T cmp.Ordered](set []T, value T) []T {
	if at, found := slices.BinarySearch(set, value); !found {
		return slices.Insert(set, at, value)
	}
	return set
}
