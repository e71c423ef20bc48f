package controller

import (
	"context"
	"errors"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/await"
)

// secondNodes gives a replicated volume with ReadWriteMany its second node, and takes that away again.
type secondNodes struct{ server *Server }

// add is for a mirror that has a holder.
func (n secondNodes) add(ctx context.Context, m *v1alpha1.VolumeMirror, node *registeredNode) error {
	holder := m.Status.Holder
	if other := m.Status.SecondNode; other != nil {
		return refusef(errState, "the volume is published to the nodes %s and %s, and a replicated volume serves two nodes at a time (VolumeMirror %s)",
			holder.NodeID, other.NodeID, m.Name)
	}
	if !holder.Stays() {
		return refusef(errState, "access of node %s is still being revoked (%s)", holder.NodeID, mirrorAccess(m))
	}
	if relay, err := n.server.knownNode(ctx, holder.NodeID); err == nil && !relay.hasTarget {
		return refusef(errState, "node %s has the volume, and needs the kernel modules nvmet and nvmet-tcp to serve a second node", holder.NodeID)
	}
	second, err := n.server.newUser(ctx, m, node)
	if err != nil {
		return err
	}
	return n.set(ctx, m, second)
}

func (n secondNodes) set(ctx context.Context, m *v1alpha1.VolumeMirror, second v1alpha1.MirrorHolder) error {
	base := m.DeepCopy()
	m.Status.SecondNode = &second
	if err := n.server.client.Status().Patch(ctx, m, client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("change the second node of VolumeMirror %s: %w", m.Name, err)
	}
	return nil
}

// release waits until the second node is gone. distort-manager removes it when the holder has ended the relay, or is fenced itself.
func (n secondNodes) release(ctx context.Context, m *v1alpha1.VolumeMirror) error {
	second := *m.Status.SecondNode
	if !second.Releasing {
		second.Releasing = true
		if err := n.set(ctx, m, second); err != nil {
			return err
		}
	}
	has := func(o *v1alpha1.VolumeMirror) bool {
		return o != nil && o.Status.SecondNode != nil && o.Status.SecondNode.ID == second.ID
	}
	latest, err := n.server.awaitMirror(ctx, m, func(cached *v1alpha1.VolumeMirror) (bool, error) {
		if has(cached) {
			return false, nil
		}
		now, err := readMirror(ctx, n.server.live, m.VolumeHandle())
		return err == nil && !has(now), err
	})
	switch holder := latest.Status.Holder; {
	case err == nil, errors.Is(err, await.ErrVanished):
		return nil
	case errors.Is(err, context.DeadlineExceeded) && holder != nil && latest.Status.Relay != nil:
		err = fmt.Errorf("the plugin of node %s has not ended the relay: %w", holder.NodeID, context.DeadlineExceeded)
	}
	return fmt.Errorf("access of node %s is not proven to be revoked: %w", second.NodeID, err)
}

// unflushed returns an error if a second node uses the volume. Only the holder is asked to write out its page cache.
func (n secondNodes) unflushed(ctx context.Context, volume handle.Handle) error {
	m, err := readMirror(ctx, n.server.client, volume)
	if m == nil || m.Status.SecondNode == nil || m.Status.RelayRequest == nil {
		return err
	}
	return fmt.Errorf("node %s uses the volume through another node, and its page cache is not written out", m.Status.SecondNode.NodeID)
}
