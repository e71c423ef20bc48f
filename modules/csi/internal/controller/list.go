package controller

import (
	"context"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/csi/internal/request"
)

// ListVolumes lists the volumes that have been created, oldest first, with the nodes to which they are published.
func (s *Server) ListVolumes(ctx context.Context, r *csi.ListVolumesRequest) (*csi.ListVolumesResponse, error) {
	page, err := request.ParsePage(r.GetMaxEntries(), r.GetStartingToken())
	if err != nil {
		return nil, toStatus(err)
	}
	listed, next, err := s.volumes.List(ctx, page)
	if err != nil {
		return nil, toStatus(err)
	}
	response := &csi.ListVolumesResponse{NextToken: next}
	for _, d := range listed {
		response.Entries = append(response.Entries, &csi.ListVolumesResponse_Entry{
			Volume: describeVolume(d, s.defaults.TopologyKey),
			Status: &csi.ListVolumesResponse_VolumeStatus{PublishedNodeIds: d.Nodes},
		})
	}
	return response, nil
}

// ControllerGetVolume describes one volume as ListVolumes does.
func (s *Server) ControllerGetVolume(ctx context.Context, r *csi.ControllerGetVolumeRequest) (*csi.ControllerGetVolumeResponse, error) {
	h, err := request.ParseVolumeID(r.GetVolumeId(), s.namespace)
	if err != nil {
		return nil, toStatus(err)
	}
	d, err := s.volumes.Get(ctx, h, request.IsShared(r.GetVolumeId()))
	if err != nil {
		return nil, toStatus(err)
	}
	return &csi.ControllerGetVolumeResponse{
		Volume: describeVolume(d, s.defaults.TopologyKey),
		Status: &csi.ControllerGetVolumeResponse_VolumeStatus{PublishedNodeIds: d.Nodes},
	}, nil
}
