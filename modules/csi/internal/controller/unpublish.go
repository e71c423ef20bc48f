package controller

import (
	"context"
	"errors"
	"fmt"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/csi/internal/request"
)

// ControllerUnpublishVolume withdraws a node's access and waits until its attachment is gone. distort-agent releases
// an attachment only with proof that the host is fenced, so OK means that no write of that host can arrive any more.
// For a node that is not attached, the answer is OK and nothing changes.
func (s *Server) ControllerUnpublishVolume(ctx context.Context, r *csi.ControllerUnpublishVolumeRequest) (*csi.ControllerUnpublishVolumeResponse, error) {
	want, err := request.ParseUnpublish(r, s.namespace)
	if errors.Is(err, request.ErrNoVolume) {
		// Publish refuses such a volume, so it was never attached.
		return &csi.ControllerUnpublishVolumeResponse{}, nil
	}
	if err != nil {
		return nil, toStatus(err)
	}
	release, err := s.locks.Attachment(want.Volume.Name, want.Volume.Shared, want.NodeID)
	if err != nil {
		return nil, toStatus(err)
	}
	defer release()
	if err := s.attacher.Unpublish(ctx, want); err != nil {
		return nil, toStatus(fmt.Errorf("unpublish volume %s: %w", want.Volume, err))
	}
	return &csi.ControllerUnpublishVolumeResponse{}, nil
}
