package node

import (
	"context"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"

	"github.com/distort-io/distort/modules/csi/internal/node/stack"
)

// NodeGetVolumeHealth reports what is wrong with a volume on this node.
func (s *Server) NodeGetVolumeHealth(ctx context.Context, req *csi.NodeGetVolumeHealthRequest) (*csi.NodeGetVolumeHealthResponse, error) {
	if req.GetVolumeId() == "" {
		return nil, toStatus(invalidf("volume_id is missing"))
	}
	v, err := parseVolume(req.GetVolumeId())
	if err != nil {
		return nil, toStatus(refusef(codes.NotFound, "no such volume here: %w", err))
	}
	for field, path := range map[string]string{"staging_target_path": req.GetStagingTargetPath(), "volume_publish_path": req.GetVolumePublishPath()} {
		if _, err := parsePath(field, path); path != "" && err != nil {
			return nil, toStatus(err)
		}
	}
	health := &csi.VolumeHealth{VolumeId: v.ID}
	err = s.inspect(ctx, v, func(ctx context.Context, volume *stack.Stack) error {
		findings, err := volume.Health(ctx, req.GetStagingTargetPath(), req.GetVolumePublishPath())
		for _, f := range findings {
			entry := &csi.VolumeHealth_VolumeHealthEntry{Status: csi.VolumeHealthErrorType_DEGRADED, Reason: f.Reason, Message: f.Message}
			if f.Inaccessible {
				entry.Status = csi.VolumeHealthErrorType_INACCESSIBLE
			}
			health.HealthStatuses = append(health.HealthStatuses, entry)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return &csi.NodeGetVolumeHealthResponse{VolumeHealth: health}, nil
}
