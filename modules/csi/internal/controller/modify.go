package controller

import (
	"context"
	"fmt"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/csi/internal/request"
)

// ControllerModifyVolume changes a volume's compression, limits or number of replicas.
func (s *Server) ControllerModifyVolume(ctx context.Context, r *csi.ControllerModifyVolumeRequest) (*csi.ControllerModifyVolumeResponse, error) {
	want, err := request.ParseModify(r, s.namespace)
	if err != nil {
		return nil, toStatus(err)
	}
	release, err := s.locks.Volume(want.Volume.Name)
	if err != nil {
		return nil, toStatus(err)
	}
	defer release()
	if err := s.modifier.Modify(ctx, want); err != nil {
		return nil, toStatus(fmt.Errorf("modify volume %s: %w", want.Volume, err))
	}
	return &csi.ControllerModifyVolumeResponse{}, nil
}
