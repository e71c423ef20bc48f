package nodeguard

import (
	"cmp"
	"maps"
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/drain"
)

// decide returns the nodes that need a guard, each with the volumes for which its drain waits. draining has every
// node, and guarded those whose drain a guard holds up.
//
// A guard is there before any drain begins, and is removed for one node at a time. So two drains that begin at the
// same moment cannot each rely on the other's node.
func decide(mirrors []v1alpha1.VolumeMirror, draining, guarded map[string]bool) map[string][]string {
	stored := map[string][]*v1alpha1.VolumeMirror{}
	for i := range mirrors {
		for _, r := range mirrors[i].Status.Replicas {
			if _, exists := draining[r.Node]; exists && drain.Concerns(&mirrors[i]) {
				stored[r.Node] = append(stored[r.Node], &mirrors[i])
			}
		}
		relay := drain.MayRelay(&mirrors[i])
		if _, exists := draining[relay]; exists {
			stored[relay] = append(stored[relay], &mirrors[i])
		}
	}
	stays, wanted := map[string]bool{}, map[string][]string{}
	for node := range stored {
		stays[node] = !draining[node] || guarded[node]
	}
	for _, node := range slices.Sorted(maps.Keys(stored)) {
		var waiting []string
		for _, m := range stored[node] {
			needed := drain.MayRelay(m) == node || drain.Needs(m, node, func(other string) bool { return stays[other] })
			if draining[node] && needed {
				waiting = append(waiting, cmp.Or(m.Annotations[v1alpha1.RequestedByAnnotation], m.Name))
			}
		}
		if draining[node] && len(waiting) == 0 {
			stays[node] = false
		} else {
			wanted[node] = slices.Compact(slices.Sorted(slices.Values(waiting)))
		}
	}
	return wanted
}
