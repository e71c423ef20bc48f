package node

import (
	"context"
	"errors"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/stack"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// NodeStageVolume connects the volume, proves that the device is the volume,
// formats it if it never was, mounts it at the staging path and grows a
// filesystem that is smaller than its device. A raw block volume is connected
// and proven only.
func (s *Server) NodeStageVolume(ctx context.Context, req *csi.NodeStageVolumeRequest) (*csi.NodeStageVolumeResponse, error) {
	v, r, err := s.parseStage(req, true)
	if err != nil {
		return nil, toStatus(err)
	}
	err = s.change(ctx, v, func(ctx context.Context, volume *stack.Stack) error {
		err := volume.Stage(ctx, r)
		// What somebody else has connected, or staged in another way, is not this call's to take back.
		if err != nil && final(code(err)) && !errors.Is(err, initiator.ErrForeign) && !errors.Is(err, layer.ErrConflict) {
			volume.Undo(ctx)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return &csi.NodeStageVolumeResponse{}, nil
}

// NodeUnstageVolume unmounts the staging path, waits until everything is written, and
// disconnects. It answers OK only when sysfs shows no controller of the volume's subsystem.
func (s *Server) NodeUnstageVolume(ctx context.Context, req *csi.NodeUnstageVolumeRequest) (*csi.NodeUnstageVolumeResponse, error) {
	r, err := parsePathRequest(req.GetVolumeId(), "staging_target_path", req.GetStagingTargetPath())
	if err != nil {
		return nil, toStatus(err)
	}
	err = s.change(ctx, r.Volume, func(ctx context.Context, volume *stack.Stack) error {
		defer s.limits.Lift(ctx, r.Handle())()
		return volume.Unstage(ctx, r.path)
	})
	if err != nil {
		return nil, err
	}
	return &csi.NodeUnstageVolumeResponse{}, nil
}
