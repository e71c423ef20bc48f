package controller

import (
	"context"
	"errors"
	"slices"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// stores returns the objects of a volume's current replicas that are not away, not leaving, and not of a former backend.
func (s *Server) stores(ctx context.Context, v v1alpha1.Slice) (found []v1alpha1.Slice, err error) {
	if !isMirror(v) {
		return []v1alpha1.Slice{v}, nil // the cache may not have it yet
	}
	b := backend.Of(v)
	for _, r := range model.Of(v).Current() {
		if replica, err := s.read(ctx, s.client, handle.Handle{Kind: handle.Kind(b.Kind), Name: r.Name, UID: string(r.UID)}); err != nil {
			return nil, err
		} else if replica != nil && r.AwaySince == nil && !r.Leaving && backend.Of(replica) == b {
			found = append(found, replica)
		}
	}
	return found, nil
}

// replicasToCopy returns those that a snapshot or a clone of a volume may be taken of. One that becomes
// stale from now on keeps an earlier state of the volume, since distort-manager rebuilds none that is being copied.
func (s *Server) replicasToCopy(ctx context.Context, v v1alpha1.Slice) ([]v1alpha1.Slice, error) {
	if !isMirror(v) {
		return s.stores(ctx, v)
	}
	h := model.HandleOf(v)
	m, err := readMirror(ctx, s.live, h)
	switch {
	case err != nil:
		return nil, err
	case m == nil:
		return nil, refusef(errNotFound, "volume %s does not exist", h)
	case v1alpha1.Deleting(m):
		return nil, refusef(errState, "VolumeMirror %s is being deleted", m.Name)
	}
	replicas, err := s.stores(ctx, m)
	switch {
	case err != nil:
		return nil, err
	case len(replicas) == 0:
		return nil, refusef(errNotYet, "VolumeMirror %s has no current replica of its backend that is available", m.Name)
	case recorded(m.Status.Filesystem).Finished() && slices.ContainsFunc(replicas, func(r v1alpha1.Slice) bool { return r.GetFilesystemStatus() == nil }):
		return nil, refusef(errNotYet, "the replicas of VolumeMirror %s do not have its format record yet", m.Name)
	}
	return replicas, nil
}

// alive reports whether the agent of a storage node renews its heartbeat.
func (s *Server) alive(ctx context.Context, name string) (bool, error) {
	node, err := s.inventory.Node(ctx, name)
	ready := nodeReady(node)
	return ready != nil && ready.Reason != v1alpha1.ReasonHeartbeatExpired, err
}

// publishedNodes are those that have, get or lose access to a volume.
func (s *Server) publishedNodes(ctx context.Context, v v1alpha1.Slice) (nodes []string, err error) {
	if m := model.Of(v); m.Mirror != nil {
		for _, user := range m.Users() {
			nodes = append(nodes, user.NodeID)
		}
		return nodes, nil
	}
	attached, err := s.cachedAttachments(ctx, string(v1alpha1.OriginalUID(v)))
	for _, a := range attached {
		nodes = append(nodes, a.Spec.NodeID)
	}
	return nodes, err
}

// checkEachCapacity is checkCapacity for all that hold the volume's data.
func (s *Server) checkEachCapacity(ctx context.Context, v v1alpha1.Slice, size int64) error {
	if isMirror(v) && v1alpha1.PlacementOf(v).MoveToExpand {
		return nil
	}
	stores, err := s.stores(ctx, v)
	for _, store := range stores {
		err = errors.Join(err, s.checkCapacity(ctx, store, size))
	}
	return err
}
