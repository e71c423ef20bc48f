package inventory

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// storageNode has the two objects that describe a storage node. They belong to the cache, and must not be modified.
type storageNode struct {
	reported *v1alpha1.RDMAStorageNode
	// owner is nil if the node has no StorageNode.
	owner *v1alpha1.StorageNode
}

func (i *Inventory) storageNodes(ctx context.Context) ([]storageNode, error) {
	var list v1alpha1.RDMAStorageNodeList
	if err := i.cached.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list RDMAStorageNodes: %w", err)
	}
	nodes := make([]storageNode, len(list.Items))
	for n := range list.Items {
		owner, err := i.owner(ctx, list.Items[n].Name)
		if err != nil {
			return nil, err
		}
		nodes[n] = storageNode{reported: &list.Items[n], owner: owner}
	}
	return nodes, nil
}

// isDown reports whether the node takes no volumes now, and can be expected back.
func (n storageNode) isDown() bool {
	return n.agentNotReady() || n.poolsWaitForNode()
}

func (n storageNode) agentNotReady() bool {
	return !meta.IsStatusConditionTrue(n.reported.Status.Conditions, v1alpha1.ConditionReady)
}

// poolsWaitForNode reports whether the agent has withdrawn the pools because the Kubernetes node is not Ready.
// That is its last report before an orderly reboot.
func (n storageNode) poolsWaitForNode() bool {
	if n.owner == nil || len(n.owner.Status.Pools) == 0 {
		return false
	}
	ready := meta.FindStatusCondition(n.owner.Status.Conditions, v1alpha1.ConditionReady)
	return ready != nil && ready.Reason == v1alpha1.ReasonNodeNotReady
}

// asReturned returns the node as it will be when it is back, with the capacity that it has reported last.
func (n storageNode) asReturned() storageNode {
	if n.agentNotReady() {
		n.reported = n.reported.DeepCopy()
		meta.SetStatusCondition(&n.reported.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue})
	}
	if n.poolsWaitForNode() {
		n.owner = n.owner.DeepCopy()
		status := &n.owner.Status
		meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionReady).Status = metav1.ConditionTrue
		for p := range status.Pools {
			status.Pools[p].Ready = !slices.Contains(status.MissingPools, status.Pools[p].GUID)
		}
	}
	return n
}
