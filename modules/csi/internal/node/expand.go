package node

import (
	"context"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/csi/internal/node/stack"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

type expandRequest struct {
	pathRequest
	// required and limit are sizes in bytes; 0 is none.
	required, limit int64
}

// NodeExpandVolume waits until the device has the size asked for, grows the
// filesystem on it, and answers the size of the device as it was read back.
func (s *Server) NodeExpandVolume(ctx context.Context, req *csi.NodeExpandVolumeRequest) (*csi.NodeExpandVolumeResponse, error) {
	r, err := parseExpand(req)
	if err != nil {
		return nil, toStatus(err)
	}
	var size int64
	err = s.change(ctx, r.Volume, func(ctx context.Context, volume *stack.Stack) (err error) {
		size, err = volume.Expand(ctx, r.path, r.required, r.limit)
		return err
	})
	if err != nil {
		return nil, err
	}
	return &csi.NodeExpandVolumeResponse{CapacityBytes: size}, nil
}

func parseExpand(r *csi.NodeExpandVolumeRequest) (expandRequest, error) {
	at, err := parsePlace(r.GetVolumeId(), r.GetVolumePath())
	if err != nil {
		return expandRequest{}, err
	}
	if c := r.GetVolumeCapability(); c != nil {
		if _, err := request.ParseCapability(c); err != nil {
			return expandRequest{}, invalidf("volume_capability: %w", err)
		}
	}
	e := expandRequest{pathRequest: at, required: r.GetCapacityRange().GetRequiredBytes(), limit: r.GetCapacityRange().GetLimitBytes()}
	switch {
	case e.required < 0, e.limit < 0:
		return expandRequest{}, invalidf("capacity_range: required_bytes %d, limit_bytes %d: want no negative numbers", e.required, e.limit)
	case e.limit > 0 && e.limit < e.required:
		return expandRequest{}, invalidf("capacity_range: limit_bytes %d is below required_bytes %d", e.limit, e.required)
	}
	return e, nil
}
