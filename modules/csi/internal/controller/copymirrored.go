package controller

import (
	"cmp"
	"context"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// refusesMirror is for a source without snapshots. Its node connects to the copy as it does to the source.
func (s *Server) refusesMirror(ctx context.Context, c content, want request.CreateVolume) error {
	if c.mirrored == nil {
		return nil
	}
	domains, err := s.inventory.NodeDomains(ctx, c.node)
	has := v1alpha1.SecurityOf(c.mirrored)
	switch {
	case err != nil:
		return err
	case !isMirror(c.mirrored) && v1alpha1.Immovable(c.mirrored) != "":
		return refusef(request.ErrInvalid, "%s", v1alpha1.Immovable(c.mirrored))
	case !isMirror(c.mirrored) && c.mirrored.GetAccessMode() == v1alpha1.ReadWriteMany:
		return refusef(request.ErrInvalid, "any number of nodes may use the source, and the mirror that copies it would limit it to two; give it replicas or migrate it first")
	case has.TLS != want.Security.TLS:
		return refusef(request.ErrInvalid, "parameter %s \"%t\": must be as for the source", request.ParameterTLS, want.Security.TLS)
	case cmp.Or(want.Security.Authentication, s.authentication) == v1alpha1.AuthenticationRequired && cmp.Or(has.Authentication, s.authentication) != v1alpha1.AuthenticationRequired:
		return refusef(request.ErrInvalid, "parameter %s %q: must be as for the source", request.ParameterAuthentication, v1alpha1.AuthenticationRequired)
	case !domains.Meet(want.Topology):
		return refusef(errNoCapacity, "the source is reachable from the network domains %v, requested are %v", domains, want.Topology.Requisite)
	}
	return nil
}

// mirrorSource gives a source without snapshots the mirror that copies it. The source keeps that, so it gets none
// for a clone that cannot succeed.
func (s *Server) mirrorSource(ctx context.Context, v v1alpha1.Slice, want request.CreateVolume) error {
	if isMirror(v) {
		return nil
	}
	users, err := s.publishedNodes(ctx, v)
	if err != nil {
		return err
	}
	for _, name := range users {
		if node, err := s.knownNode(ctx, name); err != nil || !node.mirrors || !node.migrates {
			return cannotMirror(name)
		}
	}
	class, err := want.Capacity()
	if err != nil {
		return err
	}
	if free, err := s.inventory.Capacity(ctx, class); err != nil || free.Largest < want.Size {
		return cmp.Or(err, refusef(errNoCapacity, "the clone needs %d bytes, and the drives or pools of its class can hold %d", want.Size, free.Largest))
	}
	if _, err = s.ensureMirror(ctx, v); err == nil {
		s.warn(ctx, requester{"v1", "PersistentVolumeClaim", v.GetAnnotations()[v1alpha1.RequestedByAnnotation]}, "MirrorAdded",
			"The volume has got a VolumeMirror, which copies it for a clone. From now on its I/O waits in an outage, whatever its class says")
	}
	return err
}

func cannotMirror(node string) error {
	return refusef(errState, "node %s cannot mirror: it needs a CSI plugin of this version, and the kernel modules that kubectl distort preflight names", node)
}
