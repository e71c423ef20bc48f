package controller

import (
	"context"
	"fmt"
	"sync"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// ControllerExpandVolume asks for a larger backing volume and waits until distort-agent has read the new size back.
// For a shared volume it also has the filesystem expanded, which the clients cannot do.
func (s *Server) ControllerExpandVolume(ctx context.Context, r *csi.ControllerExpandVolumeRequest) (*csi.ControllerExpandVolumeResponse, error) {
	want, err := request.ParseExpand(r, s.namespace)
	if err != nil {
		return nil, toStatus(err)
	}
	release, err := s.locks.Volume(want.Volume.Name)
	if err != nil {
		return nil, toStatus(err)
	}
	release = sync.OnceFunc(release)
	defer release()
	v, err := s.expander.Expand(ctx, want)
	if err != nil {
		return nil, toStatus(fmt.Errorf("expand volume %s: %w", want.Volume, err))
	}
	response := &csi.ControllerExpandVolumeResponse{CapacityBytes: store.UsableBytes(v)}
	if request.IsShared(r.GetVolumeId()) {
		// If the node of the NFS server is dead, its unpublish must not wait for this call.
		release()
		if err := s.nodes.ExpandFilesystem(ctx, v); err != nil {
			return nil, toStatus(err)
		}
		return response, nil
	}
	response.NodeExpansionRequired, err = s.expander.NeedsNodeExpansion(ctx, v)
	if err != nil {
		return nil, toStatus(err)
	}
	return response, nil
}
