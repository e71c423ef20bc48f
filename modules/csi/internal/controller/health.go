package controller

import (
	"context"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/csi/internal/request"
)

// ControllerGetVolumeHealth reports what is wrong with a volume, as its storage node sees it.
func (s *Server) ControllerGetVolumeHealth(ctx context.Context, r *csi.ControllerGetVolumeHealthRequest) (*csi.ControllerGetVolumeHealthResponse, error) {
	h, err := request.ParseVolumeID(r.GetVolumeId(), s.namespace)
	if err != nil {
		return nil, toStatus(err)
	}
	health, err := s.volumes.Health(ctx, h)
	if err != nil {
		return nil, toStatus(err)
	}
	health.VolumeId = r.GetVolumeId() // The caller may know the volume by its shared handle.
	return &csi.ControllerGetVolumeHealthResponse{VolumeHealth: health}, nil
}

// ControllerListVolumeHealth lists the volumes with which something is wrong, oldest first.
func (s *Server) ControllerListVolumeHealth(ctx context.Context, r *csi.ControllerListVolumeHealthRequest) (*csi.ControllerListVolumeHealthResponse, error) {
	page, err := request.ParsePage(r.GetMaxEntries(), r.GetStartingToken())
	if err != nil {
		return nil, toStatus(err)
	}
	listed, next, err := s.volumes.ListUnhealthy(ctx, page)
	if err != nil {
		return nil, toStatus(err)
	}
	return &csi.ControllerListVolumeHealthResponse{Entries: listed, NextToken: next}, nil
}
