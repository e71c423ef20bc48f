package controller

import (
	"context"
	"errors"
	"fmt"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/csi/internal/request"
)

// GroupControllerGetCapabilities offers group snapshots.
func (s *Server) GroupControllerGetCapabilities(context.Context, *csi.GroupControllerGetCapabilitiesRequest) (*csi.GroupControllerGetCapabilitiesResponse, error) {
	rpc := &csi.GroupControllerServiceCapability_RPC{Type: csi.GroupControllerServiceCapability_RPC_CREATE_DELETE_GET_VOLUME_GROUP_SNAPSHOT}
	return &csi.GroupControllerGetCapabilitiesResponse{
		Capabilities: []*csi.GroupControllerServiceCapability{{Type: &csi.GroupControllerServiceCapability_Rpc{Rpc: rpc}}},
	}, nil
}

// CreateVolumeGroupSnapshot takes Snapshots that show all sources at one instant. After a final error none is left.
func (s *Server) CreateVolumeGroupSnapshot(ctx context.Context, r *csi.CreateVolumeGroupSnapshotRequest) (*csi.CreateVolumeGroupSnapshotResponse, error) {
	want, err := request.ParseCreateGroupSnapshot(r, s.namespace)
	if err != nil {
		return nil, toStatus(err)
	}
	release, err := s.locks.Snapshot(want.GroupName)
	if err != nil {
		return nil, toStatus(err)
	}
	defer release()
	members, err := s.groups.Create(ctx, want)
	if err != nil {
		return nil, toStatus(fmt.Errorf("create group snapshot %q: %w", want.Name, err))
	}
	return &csi.CreateVolumeGroupSnapshotResponse{GroupSnapshot: describeGroup(members, r.GetSourceVolumeIds()...)}, nil
}

// DeleteVolumeGroupSnapshot deletes the group's Snapshots and waits until they are gone.
func (s *Server) DeleteVolumeGroupSnapshot(ctx context.Context, r *csi.DeleteVolumeGroupSnapshotRequest) (*csi.DeleteVolumeGroupSnapshotResponse, error) {
	h, err := request.ParseGroupSnapshotID(r.GetGroupSnapshotId())
	if errors.Is(err, request.ErrNoSnapshot) {
		return &csi.DeleteVolumeGroupSnapshotResponse{}, nil
	}
	if err != nil {
		return nil, toStatus(err)
	}
	release, err := s.locks.Snapshot(h.Name)
	if err != nil {
		return nil, toStatus(err)
	}
	defer release()
	if err := s.groups.Delete(ctx, h, r.GetSnapshotIds()); err != nil {
		return nil, toStatus(fmt.Errorf("delete group snapshot %s: %w", h, err))
	}
	return &csi.DeleteVolumeGroupSnapshotResponse{}, nil
}

// GetVolumeGroupSnapshot describes a group snapshot.
func (s *Server) GetVolumeGroupSnapshot(ctx context.Context, r *csi.GetVolumeGroupSnapshotRequest) (*csi.GetVolumeGroupSnapshotResponse, error) {
	h, err := request.ParseGroupSnapshotID(r.GetGroupSnapshotId())
	if err != nil {
		return nil, toStatus(err)
	}
	members, err := s.groups.Get(ctx, h, r.GetSnapshotIds())
	if err != nil {
		return nil, toStatus(err)
	}
	return &csi.GetVolumeGroupSnapshotResponse{GroupSnapshot: describeGroup(members)}, nil
}
