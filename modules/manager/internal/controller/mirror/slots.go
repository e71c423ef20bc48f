package mirror

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/nodes"
)

// involved are the nodes of a replica's rebuild: its own, the holder, which copies, and the one that it migrates from.
func involved(m *v1alpha1.VolumeMirror, r *v1alpha1.Replica) []string {
	all := []string{r.Node}
	if h := m.Status.Holder; h != nil {
		all = append(all, h.NodeID)
	}
	if old := m.Status.Replica(r.Replaces); old != nil && old.State == v1alpha1.ReplicaCurrent && old.AwaySince == nil {
		all = append(all, old.Node)
	}
	return all
}

// rebuildingNodes are those involved in the rebuild that a mirror has now.
func rebuildingNodes(m *v1alpha1.VolumeMirror) (all []string) {
	for _, r := range m.Status.In(v1alpha1.ReplicaSyncing) {
		if r.Unreadable == nil { // otherwise it only waits
			all = append(all, involved(m, r)...)
		}
	}
	return all
}

// slotRequest is that of a mirror whose rebuild waits for a slot.
type slotRequest struct {
	nodes []string
	// current is how many current replicas the mirror has. Fewer go first, and a degraded one before a migration.
	current  int
	degraded bool
}

func (q slotRequest) before(other slotRequest) bool {
	if q.degraded != other.degraded {
		return q.degraded
	}
	return q.current < other.current
}

// hasSlot reports whether each of the nodes has fewer rebuilds than it may, not counting that of this mirror.
// Those that go first count while they wait. Those whose holder is unreachable probably make no progress, and count only for that node.
func (r *Reconciler) hasSlot(ctx context.Context, mirror string, q slotRequest) bool {
	for _, node := range q.nodes {
		var list v1alpha1.VolumeMirrorList
		if err := r.Client.List(ctx, &list, client.MatchingFields{byRebuildingNode: node}, client.UnsafeDisableDeepCopy); err != nil {
			log.FromContext(ctx).Error(err, "the rebuilds of a node are not known", "node", node)
			return false
		}
		taken := sets.New[string]()
		for name, started := range r.started {
			if slices.Contains(started, node) {
				taken.Insert(name)
			}
		}
		for name, other := range r.waiting {
			if other.before(q) && slices.Contains(other.nodes, node) {
				taken.Insert(name)
			}
		}
		for i := range list.Items {
			if m := &list.Items[i]; r.holderLost(ctx, m) && m.Status.Holder.NodeID != node {
				taken.Delete(m.Name)
			} else {
				taken.Insert(m.Name)
			}
		}
		if taken.Delete(mirror).Len() >= r.MaxRebuilds {
			return false
		}
	}
	return true
}

// holderLost reports whether the mirror's holder is a node that is unreachable or was deleted.
func (r *Reconciler) holderLost(ctx context.Context, m *v1alpha1.VolumeMirror) bool {
	if m.Status.Holder == nil || !r.WatchNodes {
		return false
	}
	node := &corev1.Node{}
	err := r.Client.Get(ctx, client.ObjectKey{Name: m.Status.Holder.NodeID}, node, client.UnsafeDisableDeepCopy)
	return apierrors.IsNotFound(err) || nodes.Unreachable(node)
}

// noteRebuild remembers a mirror's rebuild, which the cache may not show yet, or that it waits for one. The mirror may be nil.
func (r *Reconciler) noteRebuild(name string, p *plan) {
	if r.started == nil {
		r.started, r.waiting = map[string][]string{}, map[string]slotRequest{}
	}
	delete(r.started, name)
	delete(r.waiting, name)
	switch {
	case p == nil:
	case len(rebuildingNodes(p.VolumeMirror)) > 0:
		r.started[name] = rebuildingNodes(p.VolumeMirror)
	case p.waits != nil && p.lostHolder == "":
		r.waiting[name] = *p.waits
	}
}
