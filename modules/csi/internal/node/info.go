package node

import (
	"context"
	"maps"
	"slices"

	"github.com/container-storage-interface/spec/lib/go/csi"
)

// NodeGetInfo names the node, its place and its limit.
func (s *Server) NodeGetInfo(context.Context, *csi.NodeGetInfoRequest) (*csi.NodeGetInfoResponse, error) {
	if s.registering != nil {
		s.registering()
	}
	r := &csi.NodeGetInfoResponse{NodeId: s.host.NodeID, MaxVolumesPerNode: s.maxVolumes}
	if len(s.topology) > 0 {
		r.AccessibleTopology = &csi.Topology{Segments: maps.Clone(s.topology)}
	}
	return r, nil
}

var capabilities = []csi.NodeServiceCapability_RPC_Type{
	csi.NodeServiceCapability_RPC_STAGE_UNSTAGE_VOLUME,
	csi.NodeServiceCapability_RPC_EXPAND_VOLUME,
	csi.NodeServiceCapability_RPC_GET_VOLUME_STATS,
	csi.NodeServiceCapability_RPC_GET_VOLUME_HEALTH,
	csi.NodeServiceCapability_RPC_GET_STORAGE_HEALTH,
	csi.NodeServiceCapability_RPC_SINGLE_NODE_MULTI_WRITER,
}

// NodeGetCapabilities lists what this service does beyond the minimum.
func (s *Server) NodeGetCapabilities(context.Context, *csi.NodeGetCapabilitiesRequest) (*csi.NodeGetCapabilitiesResponse, error) {
	r := &csi.NodeGetCapabilitiesResponse{}
	all := slices.Clone(capabilities)
	if s.fsGroup.Delegated() {
		all = append(all, csi.NodeServiceCapability_RPC_VOLUME_MOUNT_GROUP)
	}
	for _, c := range all {
		r.Capabilities = append(r.Capabilities, &csi.NodeServiceCapability{
			Type: &csi.NodeServiceCapability_Rpc{Rpc: &csi.NodeServiceCapability_RPC{Type: c}},
		})
	}
	return r, nil
}
