package nfs

import (
	"context"

	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// WithPortals adds to a node's portals those of its nfsd, which listens on all addresses while it
// runs. Hosts are given the TCP portals of own.
func WithPortals(others, own export.Portals, server *Server) export.Portals {
	return nfsPortals{others, own, server}
}

type nfsPortals struct {
	others, own export.Portals
	server      *Server
}

func (n nfsPortals) On(ctx context.Context, t v1alpha1.Transport) ([]v1alpha1.Portal, error) {
	if t != v1alpha1.TransportNFS {
		return n.others.On(ctx, t)
	}
	if running, err := n.server.Running(); err != nil || !running {
		return nil, err
	}
	return n.own.On(ctx, v1alpha1.TransportTCP)
}
