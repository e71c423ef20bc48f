package node

import (
	"context"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/csi/internal/node/stack"
)

// NodePublishVolume shows the staged volume at the target path: a bind mount
// of the filesystem, or of the device node.
func (s *Server) NodePublishVolume(ctx context.Context, req *csi.NodePublishVolumeRequest) (*csi.NodePublishVolumeResponse, error) {
	r, err := s.parsePublish(req)
	if err != nil {
		return nil, toStatus(err)
	}
	err = s.change(ctx, r.Volume, func(ctx context.Context, volume *stack.Stack) error {
		if err := volume.Publish(ctx, r.stage, r.target); err != nil {
			return err
		}
		defer s.limits.Apply(ctx, r.Handle())
		return s.applyGroup(ctx, r)
	})
	if err != nil {
		return nil, err
	}
	return &csi.NodePublishVolumeResponse{}, nil
}

// NodeUnpublishVolume unmounts the target path and removes it.
func (s *Server) NodeUnpublishVolume(ctx context.Context, req *csi.NodeUnpublishVolumeRequest) (*csi.NodeUnpublishVolumeResponse, error) {
	r, err := parsePathRequest(req.GetVolumeId(), "target_path", req.GetTargetPath())
	if err != nil {
		return nil, toStatus(err)
	}
	err = s.change(ctx, r.Volume, func(ctx context.Context, volume *stack.Stack) error {
		if err := s.forgetGroup(ctx, r.path); err != nil {
			return err
		}
		return volume.Unpublish(ctx, r.path)
	})
	if err != nil {
		return nil, err
	}
	return &csi.NodeUnpublishVolumeResponse{}, nil
}
