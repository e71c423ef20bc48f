package controller

import (
	"slices"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/snapshots"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/controller/volumes"
)

// toStatus is the only place where errors become gRPC errors.
func toStatus(err error) error {
	return status.Error(refusal.Code(err), err.Error())
}

func describeVolume(d volumes.Description, topologyKey string) *csi.Volume {
	volume := &csi.Volume{VolumeId: d.Handle.String(), CapacityBytes: d.Bytes}
	for _, domain := range d.Domains {
		topology := &csi.Topology{Segments: map[string]string{topologyKey: string(domain)}}
		volume.AccessibleTopology = append(volume.AccessibleTopology, topology)
	}
	return volume
}

// describeSnapshot names the source by its shared handle if that is one of the IDs by which the caller has named its sources.
func describeSnapshot(o *v1alpha1.Snapshot, sourceIDs ...string) *csi.Snapshot {
	source := snapshots.SourceOf(o)
	if shared := store.Shared(source); slices.Contains(sourceIDs, shared.String()) {
		source = shared
	}
	snapshot := &csi.Snapshot{
		SnapshotId:     snapshots.HandleOf(o).String(),
		SourceVolumeId: source.String(),
		SizeBytes:      snapshots.RestoreSize(o),
		ReadyToUse:     o.Status.ReadyToUse,
	}
	if o.Spec.Group != nil {
		snapshot.GroupSnapshotId = snapshots.GroupOf(o).String()
	}
	if o.Status.CreatedAt != nil {
		snapshot.CreationTime = timestamppb.New(o.Status.CreatedAt.Time)
	}
	return snapshot
}

func describeGroup(members snapshots.Members, sourceIDs ...string) *csi.VolumeGroupSnapshot {
	group := &csi.VolumeGroupSnapshot{GroupSnapshotId: snapshots.GroupOf(members[0]).String(), ReadyToUse: members.Ready()}
	for _, o := range members.OnePerVolume() {
		group.Snapshots = append(group.Snapshots, describeSnapshot(o, sourceIDs...))
	}
	group.CreationTime = group.GetSnapshots()[0].GetCreationTime()
	return group
}
