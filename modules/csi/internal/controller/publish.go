package controller

import (
	"context"
	"fmt"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/csi/internal/request"
)

// ControllerPublishVolume attaches a node and waits until the target admits exactly that host.
func (s *Server) ControllerPublishVolume(ctx context.Context, r *csi.ControllerPublishVolumeRequest) (*csi.ControllerPublishVolumeResponse, error) {
	want, err := request.ParsePublish(r, s.namespace)
	if err != nil {
		return nil, toStatus(err)
	}
	release, err := s.locks.Attachment(want.Volume.Name, want.Shared, want.NodeID)
	if err != nil {
		return nil, toStatus(err)
	}
	defer release()
	published, err := s.attacher.Publish(ctx, want)
	if err != nil {
		return nil, toStatus(fmt.Errorf("publish volume %s to node %s: %w", want.Volume, want.NodeID, err))
	}
	return &csi.ControllerPublishVolumeResponse{PublishContext: published}, nil
}
