package volume

import (
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// deviceChanged passes changes of a drive's presence, usability and owner.
func deviceChanged() predicate.Predicate {
	type view struct {
		claim      *v1alpha1.ObjectReference
		backend    v1alpha1.ActiveBackend
		conditions map[string]string
	}
	viewOf := func(d *v1alpha1.NVMeDevice) view {
		v := view{claim: d.Status.ClaimRef, backend: d.Status.ActiveBackend, conditions: map[string]string{}}
		for _, c := range d.Status.Conditions {
			if c.Type != v1alpha1.ConditionThinPoolHealthy {
				v.conditions[c.Type] = string(c.Status) + "/" + c.Reason
			}
		}
		return v
	}
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, after := viewOf(e.ObjectOld.(*v1alpha1.NVMeDevice)), viewOf(e.ObjectNew.(*v1alpha1.NVMeDevice))
		return !equality.Semantic.DeepEqual(before.claim, after.claim) || before.backend != after.backend ||
			!equality.Semantic.DeepEqual(before.conditions, after.conditions)
	}}
}

// poolsChanged passes changes of the declared pools, their readiness and their samples.
func poolsChanged() predicate.Predicate {
	type view struct {
		declared   []v1alpha1.PoolGUID
		ready      map[v1alpha1.PoolGUID]bool
		generation map[v1alpha1.PoolGUID]int64
	}
	viewOf := func(n *v1alpha1.StorageNode) view {
		v := view{n.Spec.AuthoritativePoolGUIDs, map[v1alpha1.PoolGUID]bool{}, map[v1alpha1.PoolGUID]int64{}}
		for _, p := range n.Status.Pools {
			v.ready[p.GUID], v.generation[p.GUID] = p.Ready, p.SampleGeneration
		}
		return v
	}
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, after := viewOf(e.ObjectOld.(*v1alpha1.StorageNode)), viewOf(e.ObjectNew.(*v1alpha1.StorageNode))
		return !equality.Semantic.DeepEqual(before.declared, after.declared) || !equality.Semantic.DeepEqual(before.ready, after.ready) ||
			!equality.Semantic.DeepEqual(before.generation, after.generation)
	}}
}

// annotationsChanged passes the event that identified waits for, and the start and end of a move.
func annotationsChanged() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		return v1alpha1.OriginalUID(e.ObjectOld) != v1alpha1.OriginalUID(e.ObjectNew) || v1alpha1.Moving(e.ObjectOld) != v1alpha1.Moving(e.ObjectNew)
	}}
}

func onlyDeletes() predicate.Predicate {
	return predicate.Funcs{
		CreateFunc:  func(event.CreateEvent) bool { return false },
		UpdateFunc:  func(event.UpdateEvent) bool { return false },
		DeleteFunc:  func(event.DeleteEvent) bool { return true },
		GenericFunc: func(event.GenericEvent) bool { return false },
	}
}
