package mirror

import (
	"context"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// involved are the nodes of a replica's rebuild: its own, the holder, which copies, and the one that it migrates from.
func involved(m *v1alpha1.VolumeMirror, r *v1alpha1.Replica) []string {
	nodes := []string{r.Node}
	if h := m.Status.Holder; h != nil {
		nodes = append(nodes, h.NodeID)
	}
	if old := m.Status.Replica(r.Replaces); old != nil && old.State == v1alpha1.ReplicaCurrent && old.AwaySince == nil {
		nodes = append(nodes, old.Node)
	}
	return nodes
}

// rebuildingNodes are those involved in the rebuild that a mirror has now.
func rebuildingNodes(m *v1alpha1.VolumeMirror) (nodes []string) {
	for _, r := range m.Status.In(v1alpha1.ReplicaSyncing) {
		if r.Unreadable == nil { // otherwise it only waits
			nodes = append(nodes, involved(m, r)...)
		}
	}
	return nodes
}

// hasSlot reports whether each of the nodes has fewer rebuilds than it may, not counting that of this mirror.
func (r *Reconciler) hasSlot(ctx context.Context, mirror string, nodes []string) bool {
	for _, node := range nodes {
		var list v1alpha1.VolumeMirrorList
		if err := r.Client.List(ctx, &list, client.MatchingFields{byRebuildingNode: node}, client.UnsafeDisableDeepCopy); err != nil {
			log.FromContext(ctx).Error(err, "the rebuilds of a node are not known", "node", node)
			return false
		}
		running := map[string]bool{}
		for i := range list.Items {
			running[list.Items[i].Name] = true
		}
		for name, started := range r.started {
			running[name] = running[name] || slices.Contains(started, node)
		}
		count := 0
		for name, runs := range running {
			if runs && name != mirror {
				count++
			}
		}
		if count >= r.MaxRebuilds {
			return false
		}
	}
	return true
}

// noteRebuild remembers a mirror's rebuild, which the cache may not show yet. The mirror may be nil.
func (r *Reconciler) noteRebuild(name string, p *plan) {
	if r.started == nil {
		r.started = map[string][]string{}
	}
	if delete(r.started, name); p != nil && len(rebuildingNodes(p.VolumeMirror)) > 0 {
		r.started[name] = rebuildingNodes(p.VolumeMirror)
	}
}
