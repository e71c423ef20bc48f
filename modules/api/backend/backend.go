// Package backend declares the storage backends of DISTORT and what each can do. The CSI driver,
// the manager and the agent read this table and do not branch on a backend's name.
package backend

import (
	"cmp"
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Name identifies a backend, and the agent's storage driver for it.
type Name string

// The backends.
const (
	// GPT is partitions of a drive, exported by the kernel target.
	GPT Name = "gpt"
	// LVM is linear logical volumes on a drive, exported by the kernel target.
	LVM Name = "lvm"
	// LVMThin is logical volumes in a drive's thin pool, exported by the kernel target.
	LVMThin Name = "lvm-thin"
	// Lvol is logical volumes of SPDK.
	Lvol Name = "lvol"
	// ZFS is zvols and datasets of a pool.
	ZFS Name = "zfs"
)

// Backend is one way to store volumes. The zero value is a backend that this release does not
// know, and can do nothing.
type Backend struct {
	Name Name
	// Noun is what messages call its volumes.
	Noun string

	// Class is its value of the StorageClass parameter target-backend.
	Class string
	// Kind is the kind of its volumes' objects.
	Kind v1alpha1.VolumeKind
	// Target exports its block volumes.
	Target v1alpha1.TargetBackend
	// VolumeManager is spec.volumeManager of its NVMePartitions.
	VolumeManager v1alpha1.VolumeManager
	// Layout is that of the drives that hold its volumes; empty for pools.
	Layout v1alpha1.DriveLayout

	// Snapshots is true if its volumes can be snapshotted, restored and cloned.
	Snapshots bool
	// GroupSnapshots is true if several volumes of one pool can be snapshotted at one instant.
	GroupSnapshots bool
	// SnapshotsHoldVolume is true if snapshots count towards the capacity that their volume takes
	// of its drive, and the volume's object stays as long as they do.
	SnapshotsHoldVolume bool
	// SnapshotsOutliveDevice is true if such a volume's data is deleted at once all the same.
	SnapshotsOutliveDevice bool
	// VolumeGroup is true if its volumes are in an LVM volume group, where free space does not fragment.
	VolumeGroup bool
	// Thin is true if its drives can be overcommitted.
	Thin bool
	// PartitionTable is true if each volume takes an entry of its drive's partition table.
	PartitionTable bool
	// NeedsPCIe is true if it takes over the drive's controller, and cannot use other block devices.
	NeedsPCIe bool
}

// MirrorName is what v1alpha1.MirrorBackend calls the backend.
func (b Backend) MirrorName() string {
	if b.Class == string(v1alpha1.BackendKernel) {
		return string(b.VolumeManager)
	}
	return b.Class
}

// table lists the default backend of each kind and class first.
var table = []Backend{
	{
		Name: GPT, Noun: "partition", Class: "kernel", Layout: v1alpha1.LayoutPartition,
		Kind: v1alpha1.KindNVMePartition, Target: v1alpha1.BackendKernel, VolumeManager: v1alpha1.VolumeManagerPartition,
		PartitionTable: true,
	},
	{
		Name: LVM, Noun: "linear logical volume", Class: "kernel", Layout: v1alpha1.LayoutLVM,
		Kind: v1alpha1.KindNVMePartition, Target: v1alpha1.BackendKernel, VolumeManager: v1alpha1.VolumeManagerLVM,
		VolumeGroup: true,
	},
	{
		Name: LVMThin, Noun: "thin logical volume", Class: "kernel", Layout: v1alpha1.LayoutLVMThin,
		Kind: v1alpha1.KindNVMePartition, Target: v1alpha1.BackendKernel, VolumeManager: v1alpha1.VolumeManagerLVMThin,
		VolumeGroup: true, Thin: true, Snapshots: true, SnapshotsHoldVolume: true, SnapshotsOutliveDevice: true,
	},
	{
		Name: Lvol, Noun: "logical volume", Class: "spdk", Layout: v1alpha1.LayoutLvol,
		Kind: v1alpha1.KindNVMePartition, Target: v1alpha1.BackendSPDK, VolumeManager: v1alpha1.VolumeManagerPartition,
		Snapshots: true, SnapshotsHoldVolume: true, NeedsPCIe: true,
	},
	{
		Name: ZFS, Noun: "ZFS volume", Class: "zfs",
		Kind: v1alpha1.KindVolume, Target: v1alpha1.BackendKernel,
		Snapshots: true, GroupSnapshots: true,
	},
}

// All returns every backend.
func All() []Backend { return slices.Clone(table) }

// Of returns the backend of a volume.
func Of(v v1alpha1.Slice) Backend {
	switch v := v.(type) {
	case *v1alpha1.NVMePartition:
		return For(v1alpha1.KindNVMePartition, v.Spec.TargetBackend, v.Spec.VolumeManager)
	case *v1alpha1.VolumeMirror:
		return Of(v.Template())
	}
	return For(v.GetReference().Kind, "", "")
}

// For returns the backend of volumes with this kind, target and volume manager. An empty target or
// manager means the default.
func For(kind v1alpha1.VolumeKind, target v1alpha1.TargetBackend, manager v1alpha1.VolumeManager) Backend {
	return find(func(b Backend) bool {
		return b.Kind == kind && b.Target == cmp.Or(target, b.Target) && b.VolumeManager == cmp.Or(manager, b.VolumeManager)
	})
}

// ForClass returns the backend that a StorageClass selects with target-backend and
// volume-manager. An empty manager means the class's default.
func ForClass(class string, manager v1alpha1.VolumeManager) Backend {
	return find(func(b Backend) bool { return b.Class == class && b.VolumeManager == cmp.Or(manager, b.VolumeManager) })
}

// Named returns the backend with this name.
func Named(name Name) Backend {
	return find(func(b Backend) bool { return b.Name == name })
}

func find(match func(Backend) bool) Backend {
	if i := slices.IndexFunc(table, match); i >= 0 {
		return table[i]
	}
	return Backend{}
}
