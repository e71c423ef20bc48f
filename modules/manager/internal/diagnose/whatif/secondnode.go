package whatif

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/drain"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
)

// drainBesideHolder adds what the drain of a node does to the second node of a replicated volume, which has no attachment.
// It returns the pods that the drain evicts from that second node.
func (p *Plan) drainBesideHolder(i *gather.Inventory, m *v1alpha1.VolumeMirror, node string) (evicted []*corev1.Pod) {
	second := m.Status.SecondNode
	if second == nil {
		return nil
	}
	pods := podsOn(i.PodsOf(m), second.NodeID)
	switch node {
	case second.NodeID:
		p.affect(i, m, Used, pods, startsElsewhere)
		return pods
	case drain.RelayOf(m):
		p.affect(i, m, Served, pods, "I/O pauses while node "+second.NodeID+" takes the volume over, when the pods here have ended")
		p.refuse("VolumeMirror "+m.Name, "is relayed by this node: kubectl drain waits until node %s has taken it over or given it up", second.NodeID)
	}
	return nil
}

func isSecondNode(m *v1alpha1.VolumeMirror, node string) bool {
	return m.Status.SecondNode != nil && m.Status.SecondNode.NodeID == node
}
