package controller

import (
	"context"
	"errors"
	"math"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// GetCapacity reports how much free space there is for volumes of these parameters in a
// network domain, so that pods are not sent where there is none.
func (s *Server) GetCapacity(ctx context.Context, r *csi.GetCapacityRequest) (*csi.GetCapacityResponse, error) {
	want, err := request.ParseCapacity(r, s.defaults)
	if errors.Is(err, request.ErrBadClass) {
		// An error would only reach the sidecar's log, and pods would wait for "enough free
		// storage". Let them be scheduled: CreateVolume then names the mistake on the claim.
		return &csi.GetCapacityResponse{MaximumVolumeSize: wrapperspb.Int64(math.MaxInt64)}, nil
	}
	if err != nil {
		return nil, toStatus(err)
	}
	free, err := s.inventory.Capacity(ctx, want)
	if err != nil {
		return nil, toStatus(err)
	}
	return &csi.GetCapacityResponse{
		AvailableCapacity: free.Total,
		MaximumVolumeSize: wrapperspb.Int64(max(0, free.Largest-want.Overhead)),
		MinimumVolumeSize: wrapperspb.Int64(capacity.Unit),
	}, nil
}
