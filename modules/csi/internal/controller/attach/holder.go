package attach

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/await"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
)

// addHolder takes the volume at once from a node that only rebuilds it, since that node writes to no current replica.
func (mv mirroredVolumes) addHolder(ctx context.Context, m *v1alpha1.VolumeMirror, node *store.Node) error {
	holder, err := mv.newUser(ctx, m, node)
	if err != nil {
		return err
	}
	return mv.setHolder(ctx, m, holder)
}

func (mv mirroredVolumes) setHolder(ctx context.Context, m *v1alpha1.VolumeMirror, holder v1alpha1.MirrorHolder) error {
	base := m.DeepCopy()
	m.SetHolder(&holder, time.Now())
	m.Status.LastStageFailure = nil
	m.Status.LastStageWarning = nil
	if err := mv.store.Client.Status().Patch(ctx, m, store.PatchFrom(base)); err != nil {
		return fmt.Errorf("change the holder of VolumeMirror %s: %w", m.Name, err)
	}
	return nil
}

// awaitReplicas waits until the holder is admitted to the replicas.
func (mv mirroredVolumes) awaitReplicas(ctx context.Context, m *v1alpha1.VolumeMirror) (*v1alpha1.VolumeMirror, error) {
	holder := *m.Status.Holder
	seen := false
	return mv.store.AwaitMirror(ctx, m, func(now *v1alpha1.VolumeMirror) (bool, error) {
		if now.Status.Holder != nil && *now.Status.Holder == holder {
			seen = true
			return holderIsAdmitted(now), nil
		}
		if seen {
			return false, refusal.Newf(refusal.ErrBusy, "the access of node %s is being withdrawn", holder.NodeID)
		}
		return false, nil // The cache is behind.
	})
}

// holderIsAdmitted reports whether the holder can reach at least one current replica, and each current replica that is not away.
func holderIsAdmitted(m *v1alpha1.VolumeMirror) bool {
	reachesOne := false
	for _, r := range m.Status.In(v1alpha1.ReplicaCurrent) {
		if r.Granted {
			reachesOne = true
		} else if r.AwaySince == nil {
			return false
		}
	}
	return reachesOne
}

// releaseHolder waits until the holder is gone. distort-manager removes the holder when it is fenced on every current replica.
func (mv mirroredVolumes) releaseHolder(ctx context.Context, m *v1alpha1.VolumeMirror) error {
	holder := *m.Status.Holder
	if holder.Stays() {
		holder.Releasing = true
		holder.Yields = false
		if err := mv.setHolder(ctx, m, holder); err != nil {
			return err
		}
	}
	_, err := mv.store.AwaitMirror(ctx, m, func(cached *v1alpha1.VolumeMirror) (bool, error) {
		if sameUser(cached.Status.Holder, holder) {
			return false, nil
		}
		// A cache that is behind may not even show the holder yet, so only the API server is believed that it is gone.
		live, err := store.ReadMirror(ctx, mv.store.Live, m.VolumeHandle())
		if err != nil {
			return false, err
		}
		return live == nil || !sameUser(model.Of(live).Holder, holder), nil
	})
	if err == nil || errors.Is(err, await.ErrVanished) {
		return nil
	}
	return fmt.Errorf("access of node %s is not proven to be revoked: %w", holder.NodeID, err)
}

// sameUser reports whether a holder or second node, which may be nil, is this user.
func sameUser(found *v1alpha1.MirrorHolder, user v1alpha1.MirrorHolder) bool {
	return found != nil && found.ID == user.ID
}
