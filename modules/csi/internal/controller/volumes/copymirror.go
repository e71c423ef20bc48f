package volumes

import (
	"cmp"
	"context"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// checkCopy says why no mirror can copy the source.
func (c copier) checkCopy(ctx context.Context, source content, want request.CreateVolume) error {
	switch {
	case want.Transport == v1alpha1.TransportNFS:
		return refusal.Newf(request.ErrInvalid, "a dataset stays in the pool of its source")
	case want.Access.Mode == v1alpha1.ReadOnlyMany:
		return refusal.Newf(request.ErrInvalid, "a volume of access mode %s stays beside its source", want.Access.Mode)
	case want.Security.TLS && source.backend.Target == v1alpha1.BackendSPDK:
		return refusal.Newf(request.ErrInvalid, "parameter %s \"true\": SPDK would send the data without TLS", request.ParameterTLS)
	}
	if source.withoutSnapshots != nil {
		if err := c.checkCopyWithoutSnapshots(ctx, source, want); err != nil {
			return err
		}
	}
	node, err := c.store.Node(ctx, source.node)
	if err != nil || !node.Mirrors {
		return errCannotMirror(source.node)
	}
	return c.checkHeartbeat(ctx, source.node)
}

// checkHeartbeat refuses a storage node whose agent does not renew its heartbeat.
func (c copier) checkHeartbeat(ctx context.Context, name string) error {
	node, err := c.inventory.Node(ctx, name)
	if err != nil {
		return err
	}
	ready := readyCondition(node)
	if ready == nil || ready.Reason == v1alpha1.ReasonHeartbeatExpired {
		return refusal.Newf(refusal.ErrNotYet, "node %s is down", name)
	}
	return nil
}

// checkCopyWithoutSnapshots is for a source that its own mirror copies. The mirror's node connects to the copy as it does to the source.
func (c copier) checkCopyWithoutSnapshots(ctx context.Context, source content, want request.CreateVolume) error {
	domains, err := c.inventory.NodeDomains(ctx, source.node)
	if err != nil {
		return err
	}
	if source.needsMirror {
		if err := checkMirrorCanBeAdded(source.withoutSnapshots); err != nil {
			return err
		}
	}
	security := v1alpha1.SecurityOf(source.withoutSnapshots)
	switch {
	case security.TLS != want.Security.TLS:
		return refusal.Newf(request.ErrInvalid, "parameter %s \"%t\": must be as for the source", request.ParameterTLS, want.Security.TLS)
	case c.requiresAuthentication(want.Security) && !c.requiresAuthentication(security):
		return refusal.Newf(request.ErrInvalid, "parameter %s %q: must be as for the source", request.ParameterAuthentication, v1alpha1.AuthenticationRequired)
	case !domains.Meet(want.Topology):
		return refusal.Newf(refusal.ErrNoCapacity, "the source is reachable from the network domains %v, requested are %v", domains, want.Topology.Requisite)
	}
	return nil
}

func (c copier) requiresAuthentication(security v1alpha1.Security) bool {
	return cmp.Or(security.Authentication, c.authentication) == v1alpha1.AuthenticationRequired
}

func checkMirrorCanBeAdded(source v1alpha1.Slice) error {
	if why := v1alpha1.Immovable(source); why != "" {
		return refusal.Newf(request.ErrInvalid, "%s", why)
	}
	if source.GetAccessMode() == v1alpha1.ReadWriteMany {
		return refusal.Newf(request.ErrInvalid, "any number of nodes may use the source, and the mirror that copies it would limit it to two; give it replicas or migrate it first")
	}
	return nil
}

// addMirrorToSource gives a plain source without snapshots the mirror that copies it. The source keeps the mirror,
// so it gets none for a clone that cannot succeed.
func (c copier) addMirrorToSource(ctx context.Context, source v1alpha1.Slice, want request.CreateVolume) error {
	users, err := c.store.Layout(source).PublishedNodes(ctx)
	if err != nil {
		return err
	}
	for _, name := range users {
		node, err := c.store.Node(ctx, name)
		if err != nil {
			return errCannotMirror(name)
		}
		if !node.Mirrors || !node.Migrates {
			return errCannotMirror(name)
		}
	}
	class, err := want.Capacity()
	if err != nil {
		return err
	}
	free, err := c.inventory.Capacity(ctx, class)
	if err != nil {
		return err
	}
	if free.Largest < want.Size {
		return refusal.Newf(refusal.ErrNoCapacity, "the clone needs %d bytes, and the drives or pools of its class can hold %d", want.Size, free.Largest)
	}
	if _, err := c.mirrors.add(ctx, source); err != nil {
		return err
	}
	c.store.Warn(ctx, store.Claim(source.GetAnnotations()[v1alpha1.RequestedByAnnotation]), "MirrorAdded",
		"The volume has got a VolumeMirror, which copies it for a clone. The timeouts of its class are suspended during the copy")
	return nil
}

func errCannotMirror(node string) error {
	return refusal.Newf(refusal.ErrState, "node %s cannot mirror: it needs a CSI plugin of this version, and the kernel modules that kubectl distort preflight names", node)
}
