package eligibility

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// PoolNode is why nothing can be placed on the pools of a node. The node is nil when
// it is not known.
func PoolNode(node *v1alpha1.RDMAStorageNode, owner *v1alpha1.StorageNode) Reason {
	ready := meta.FindStatusCondition(owner.Status.Conditions, v1alpha1.ConditionReady)
	switch {
	case node == nil || node.DeletionTimestamp != nil:
		return NodeUnknown
	case !meta.IsStatusConditionTrue(node.Status.Conditions, v1alpha1.ConditionReady):
		return NodeNotReady
	case owner.Spec.Enabled != nil && !*owner.Spec.Enabled:
		return NodeDisabled
	case owner.DeletionTimestamp != nil || v1alpha1.Cordoned(owner):
		return NodeCordoned
	case owner.Spec.Evacuate:
		return NodeEvacuated
	case ready == nil || ready.Status != metav1.ConditionTrue || ready.ObservedGeneration != owner.Generation:
		return NodeNotReady
	}
	return ""
}

// Pool is why nothing can be placed on a pool of the node, whatever is asked. duplicate means that
// another StorageNode declares it too.
func Pool(owner *v1alpha1.StorageNode, pool *v1alpha1.PoolStatus, duplicate bool) Reason {
	switch {
	case duplicate:
		return DuplicatePool
	case !pool.Ready || !slices.Contains(owner.Spec.AuthoritativePoolGUIDs, pool.GUID):
		return PoolNotReady
	case slices.Contains(owner.Spec.CordonedPoolGUIDs, pool.GUID):
		return PoolCordoned
	case pool.Thin != nil && pool.Thin.NearlyFull:
		return ThinPoolFull
	}
	return ""
}

// Unreserved is the space in bytes of a pool that no volume has or is about to get.
func Unreserved(owner *v1alpha1.StorageNode, pool *v1alpha1.PoolStatus) int64 {
	free := pool.FreeBytes
	for _, r := range owner.Status.Reservations {
		if r.PoolGUID == pool.GUID {
			free = max(0, free-r.Size)
		}
	}
	return free
}

// Overcommit is how many bytes of a volume one free byte of the pool is good for.
func Overcommit(pool *v1alpha1.PoolStatus, thin bool) float64 {
	if !thin || pool.Thin == nil {
		return 1
	}
	return pool.Thin.OvercommitRatio
}
