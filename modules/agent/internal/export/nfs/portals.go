package nfs

import (
	"context"

	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// WithPortals adds to a node's portals those of its nfsd, which listens on all addresses of
// TCP while it runs.
func WithPortals(portals export.Portals, server *Server) export.Portals {
	return nfsPortals{portals, server}
}

type nfsPortals struct {
	others export.Portals
	server *Server
}

func (n nfsPortals) On(ctx context.Context, t v1alpha1.Transport) ([]v1alpha1.Portal, error) {
	if t != v1alpha1.TransportNFS {
		return n.others.On(ctx, t)
	}
	if running, err := n.server.Running(); err != nil || !running {
		return nil, err
	}
	all, err := n.others.On(ctx, v1alpha1.TransportTCP)
	for i := range all {
		all[i].Port = Port
	}
	return all, err
}
