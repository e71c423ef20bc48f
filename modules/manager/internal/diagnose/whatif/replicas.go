package whatif

import (
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
)

// withoutReplica is what the pods of a replicated volume notice when one replica is away. For any other
// volume, and for the last current replica, it is what they notice of a single volume.
func withoutReplica(i *gather.Inventory, v v1alpha1.Slice, single string) string {
	m := i.MirrorOf(v)
	if m == nil {
		return single
	}
	current := m.Status.In(v1alpha1.ReplicaCurrent)
	others := slices.DeleteFunc(slices.Clone(current), func(r *v1alpha1.Replica) bool { return r.Name == v.GetName() || r.AwaySince != nil })
	switch {
	case !slices.Contains(current, m.Status.Replica(v.GetName())):
		return "none: this replica is not current"
	case len(others) == 0:
		return "it is the last current replica; " + single
	case len(others) < int(m.Spec.MinCurrentReplicas):
		return "writes wait until this replica is back or replaced, since the class demands more current replicas"
	}
	return "I/O pauses for some seconds, and goes on with the other replicas"
}
