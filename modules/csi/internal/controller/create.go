package controller

import (
	"context"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// CreateVolume creates the object of the request's name, or finds
// the one that an earlier call has created, and waits until it is exported.
func (s *Server) CreateVolume(ctx context.Context, r *csi.CreateVolumeRequest) (*csi.CreateVolumeResponse, error) {
	want, err := request.ParseCreateVolume(r, s.defaults)
	if err != nil {
		return nil, toStatus(err)
	}
	if want.Shared && !s.sharedVolumes {
		return nil, toStatus(refusal.ErrSharingOff)
	}
	release, err := s.locks.Volume(want.ObjectName)
	if err != nil {
		return nil, toStatus(err)
	}
	defer release()
	created, err := s.provisioner.Create(ctx, want, r.GetCapacityRange().GetLimitBytes())
	if err != nil {
		return nil, toStatus(err)
	}
	volume := describeVolume(created, s.defaults.TopologyKey)
	volume.VolumeContext = want.Context.Encode()
	if want.Source != nil {
		volume.ContentSource = want.Source.Content
	}
	return &csi.CreateVolumeResponse{Volume: volume}, nil
}
