package view

import (
	"slices"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
)

// Rebuildable returns the stale replicas whose rebuild could begin.
func (v *Volume) Rebuildable() (ready []Replica, recheck time.Time) {
	for _, r := range v.In(v1alpha1.ReplicaStale) {
		if !r.Available() || r.Status.Intact {
			continue
		}
		// The rebuild waits for a snapshot or a clone of the replica. A stale replica is an earlier state of the volume,
		// but a half-rebuilt replica is not.
		if r.Facts().BeingCopied {
			continue
		}
		over, end := backoffOver(r.Status, v.Now)
		recheck = Earliest(recheck, end)
		if over {
			ready = append(ready, r)
		}
	}
	return ready, recheck
}

// Rebuilders are the storage nodes that could hold a volume without a pod, in order to rebuild or verify it.
type Rebuilders struct {
	// Nodes are the candidates, with the best first. There are none if nothing has to be rebuilt or verified.
	Nodes []string
	// Isolated is true if there is work, but none of the storage nodes reaches the others.
	Isolated bool
}

// Rebuilders returns the candidates for the holder of a volume without a pod. They are the volume's own storage nodes,
// because those are known to be alive. A candidate must reach the replicas.
func (v *Volume) Rebuilders() (candidates Rebuilders, recheck time.Time) {
	sources := v.Sources()
	if !v.Mirror.IsCarved() || len(sources) == 0 {
		return Rebuilders{}, time.Time{}
	}
	rebuildable, recheck := v.Rebuildable()
	targets := slices.Concat(v.In(v1alpha1.ReplicaSyncing), rebuildable)
	if len(targets) == 0 && !v.Mirror.AwaitsVerification() {
		return Rebuilders{}, recheck
	}
	alive := filter(slices.Concat(sources, targets), func(r Replica) bool { return !r.Facts().Silent })
	for _, r := range alive {
		if network.Reaches(r.Facts().Domains, domainsOf(alive)...) {
			candidates.Nodes = append(candidates.Nodes, r.Status.Node)
		}
	}
	candidates.Isolated = len(candidates.Nodes) == 0
	return candidates, recheck
}

// InvolvedNodes returns the nodes that the rebuild of a replica involves: the replica's own node, the holder, which
// copies, and the node that the replica migrates from.
func InvolvedNodes(m *v1alpha1.VolumeMirror, r *v1alpha1.Replica) []string {
	involved := []string{r.Node}
	if holder := m.Status.Holder; holder != nil {
		involved = append(involved, holder.NodeID)
	}
	old := m.Status.Replica(r.Replaces)
	if old == nil {
		return involved
	}
	if old.State == v1alpha1.ReplicaCurrent && old.AwaySince == nil {
		involved = append(involved, old.Node)
	}
	return involved
}

// RebuildingNodes returns the nodes that the mirror's running rebuild involves. A rebuild that has met unreadable
// data only waits, and involves no node.
func RebuildingNodes(m *v1alpha1.VolumeMirror) []string {
	var involved []string
	for _, r := range m.Status.In(v1alpha1.ReplicaSyncing) {
		if r.Unreadable == nil {
			involved = append(involved, InvolvedNodes(m, r)...)
		}
	}
	return involved
}
