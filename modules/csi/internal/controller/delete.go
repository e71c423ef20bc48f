package controller

import (
	"context"
	"errors"
	"fmt"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/csi/internal/request"
)

// DeleteVolume deletes the volume's object and waits until distort-agent has deleted export and data.
func (s *Server) DeleteVolume(ctx context.Context, r *csi.DeleteVolumeRequest) (*csi.DeleteVolumeResponse, error) {
	h, err := request.ParseVolumeID(r.GetVolumeId(), s.namespace)
	if errors.Is(err, request.ErrNoVolume) {
		return &csi.DeleteVolumeResponse{}, nil
	}
	if err != nil {
		return nil, toStatus(err)
	}
	release, err := s.locks.Volume(h.Name)
	if err != nil {
		return nil, toStatus(err)
	}
	defer release()
	if err := s.deleter.Delete(ctx, h); err != nil {
		return nil, toStatus(fmt.Errorf("delete volume %s: %w", h, err))
	}
	return &csi.DeleteVolumeResponse{}, nil
}
