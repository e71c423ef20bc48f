package model

import (
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Placement is the part of a spec in which the replicas of one volume differ.
type Placement struct {
	// Location is zero until the replica is placed.
	Location
	// Claim is that of a drive, and Domain that of a pool.
	Claim  *v1alpha1.ObjectReference
	Domain v1alpha1.DomainName
	// MovedFrom is the node that had the drive or pool before.
	MovedFrom string
	// Topology is nil if any network domain will do.
	Topology *v1alpha1.TopologyRequirement
	// Source is what the replica is cloned from, on the same drive or pool.
	Source v1alpha1.VolumeSource
}

// Storage says where and how one replica is stored.
type Storage struct {
	Placement
	// Thin is the parameter thin-provision.
	Thin bool
	// SectorSize is the logical block size of its device in bytes, or 0 if that is not known.
	SectorSize int64
	// PoolName is the name that its pool must have, and Dataset the name that it has got there.
	PoolName, Dataset string
	// NFSServer is the address at which a dataset is exported.
	NFSServer string
	// VolBlockSize, Encryption and NFSExport are as in v1alpha1.VolumeSpec.
	VolBlockSize int32
	Encryption   *v1alpha1.Encryption
	NFSExport    *v1alpha1.NFSExport
}

// zvolSectorSize is the same whatever the volblocksize.
const zvolSectorSize = 512

// StorageOf reads the object of a replica. For a mirror it describes a new replica, and for nil it is zero.
func StorageOf(s v1alpha1.Slice) Storage {
	switch s := s.(type) {
	case *v1alpha1.NVMePartition:
		spec := &s.Spec
		return Storage{
			Placement: Placement{
				Location: Location{Node: spec.NodeName, Serial: spec.ParentDeviceSerialNumber}, Claim: spec.ClaimRef,
				MovedFrom: spec.MovedFrom, Topology: spec.Topology, Source: s.GetSource(),
			},
			Thin: spec.TargetOptions != nil && spec.TargetOptions.Thin, SectorSize: s.Status.LogicalBlockSize,
		}
	case *v1alpha1.Volume:
		spec := &s.Spec
		return Storage{
			Placement: Placement{
				Location: Location{Node: spec.OwnerNode, Pool: spec.PoolGUID}, Domain: spec.NetworkDomain,
				MovedFrom: spec.MovedFrom, Topology: spec.Topology, Source: s.GetSource(),
			},
			Thin: spec.Thin, SectorSize: zvolSectorSize, PoolName: spec.Pool, Dataset: s.Status.DatasetPath,
			VolBlockSize: spec.VolBlockSize, Encryption: spec.Encryption, NFSExport: spec.NFSExport, NFSServer: s.Status.NFSServer,
		}
	case *v1alpha1.VolumeMirror:
		return StorageOf(s.Template())
	}
	return Storage{}
}

// Place changes the placement in the spec of a replica. What its kind does not have is ignored.
func Place(s v1alpha1.Slice, change func(*Placement)) {
	p := StorageOf(s).Placement
	change(&p)
	switch s := s.(type) {
	case *v1alpha1.NVMePartition:
		spec := &s.Spec
		spec.NodeName, spec.ParentDeviceSerialNumber, spec.ClaimRef, spec.MovedFrom, spec.Topology = p.Node, p.Serial, p.Claim, p.MovedFrom, p.Topology
		spec.Source = nil
		if p.Source != (v1alpha1.VolumeSource{}) {
			spec.Source = &p.Source
		}
	case *v1alpha1.Volume:
		spec := &s.Spec
		spec.OwnerNode, spec.PoolGUID, spec.NetworkDomain, spec.MovedFrom, spec.Topology = p.Node, p.Pool, p.Domain, p.MovedFrom, p.Topology
		spec.SourceSnapshot, spec.SourceVolume = p.Source.Snapshot, p.Source.Volume
	}
}
