package attach

import (
	"context"
	"errors"
	"fmt"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/await"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
)

// addSecondNode gives a mirror with ReadWriteMany, which has a holder, its second node.
func (mv mirroredVolumes) addSecondNode(ctx context.Context, m *v1alpha1.VolumeMirror, node *store.Node) error {
	holder := m.Status.Holder
	if other := m.Status.SecondNode; other != nil {
		return refusal.Newf(refusal.ErrState, "the volume is published to the nodes %s and %s, and a replicated volume serves two nodes at a time (VolumeMirror %s)",
			holder.NodeID, other.NodeID, m.Name)
	}
	if !holder.Stays() {
		return errHolderLeaves(m)
	}
	relay, err := mv.store.Node(ctx, holder.NodeID)
	if err == nil && !relay.HasTarget {
		return refusal.Newf(refusal.ErrState, "node %s has the volume, and needs the kernel modules nvmet and nvmet-tcp to serve a second node", holder.NodeID)
	}
	second, err := mv.newUser(ctx, m, node)
	if err != nil {
		return err
	}
	return mv.setSecondNode(ctx, m, second)
}

func (mv mirroredVolumes) setSecondNode(ctx context.Context, m *v1alpha1.VolumeMirror, second v1alpha1.MirrorHolder) error {
	base := m.DeepCopy()
	m.Status.SecondNode = &second
	if err := mv.store.Client.Status().Patch(ctx, m, store.PatchFrom(base)); err != nil {
		return fmt.Errorf("change the second node of VolumeMirror %s: %w", m.Name, err)
	}
	return nil
}

// releaseSecondNode waits until the second node is gone. distort-manager removes the second node
// when the holder has ended the relay, or when the holder is fenced itself.
func (mv mirroredVolumes) releaseSecondNode(ctx context.Context, m *v1alpha1.VolumeMirror) error {
	second := *m.Status.SecondNode
	if !second.Releasing {
		second.Releasing = true
		if err := mv.setSecondNode(ctx, m, second); err != nil {
			return err
		}
	}
	latest, err := mv.store.AwaitMirror(ctx, m, func(cached *v1alpha1.VolumeMirror) (bool, error) {
		if sameUser(cached.Status.SecondNode, second) {
			return false, nil
		}
		// As for the holder, only the API server is believed that the second node is gone.
		live, err := store.ReadMirror(ctx, mv.store.Live, m.VolumeHandle())
		if err != nil {
			return false, err
		}
		return live == nil || !sameUser(live.Status.SecondNode, second), nil
	})
	if err == nil || errors.Is(err, await.ErrVanished) {
		return nil
	}
	stillRelays := latest.Status.Holder != nil && latest.Status.Relay != nil
	if stillRelays && errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("the plugin of node %s has not ended the relay: %w", latest.Status.Holder.NodeID, context.DeadlineExceeded)
	}
	return fmt.Errorf("access of node %s is not proven to be revoked: %w", second.NodeID, err)
}
