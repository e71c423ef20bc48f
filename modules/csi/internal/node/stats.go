package node

import (
	"context"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/stack"
)

// NodeGetVolumeStats reports how full a filesystem is, or how large a raw block
// volume.
func (s *Server) NodeGetVolumeStats(ctx context.Context, req *csi.NodeGetVolumeStatsRequest) (*csi.NodeGetVolumeStatsResponse, error) {
	r, err := parsePlace(req.GetVolumeId(), req.GetVolumePath())
	if err != nil {
		return nil, toStatus(err)
	}
	answer := &csi.NodeGetVolumeStatsResponse{}
	add := func(unit csi.VolumeUsage_Unit, a filesystem.Amount) {
		answer.Usage = append(answer.Usage, &csi.VolumeUsage{Unit: unit, Total: a.Total, Used: a.Used, Available: a.Available})
	}
	err = s.inspect(ctx, r.Volume, func(ctx context.Context, volume *stack.Stack) error {
		u, block, err := volume.Usage(ctx, r.path)
		add(csi.VolumeUsage_BYTES, u.Bytes)
		if !block {
			add(csi.VolumeUsage_INODES, u.Inodes)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return answer, nil
}
