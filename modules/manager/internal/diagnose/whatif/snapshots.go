package whatif

import (
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Copy is one copy of a snapshot on a drive or node that is given up.
type Copy struct {
	*v1alpha1.Snapshot
	// Elsewhere is how many copies remain.
	Elsewhere int
}

// Consequence says what giving it up means for the snapshot.
func (c Copy) Consequence() string {
	if c.Elsewhere == 0 {
		return "this is its only copy. To keep its data, restore it into a new claim"
	}
	return fmt.Sprintf("it has a copy elsewhere, and is left with %d. A new snapshot has a copy on each replica", c.Elsewhere)
}

// Copies lists the snapshots at a place, which is a node, a serial number or a pool's GUID. Those that are
// at other places count as remaining, unless leaving is true for them. The replicas are all that the cluster has.
func Copies(all []v1alpha1.Snapshot, replicas []v1alpha1.Slice, place string, leaving func(v1alpha1.Slice) bool) (here []Copy) {
	sources, elsewhere := map[types.UID]v1alpha1.Slice{}, map[handle.Handle]int{}
	for _, v := range replicas {
		sources[v1alpha1.OriginalUID(v)] = v
	}
	for i := range all {
		s := &all[i]
		source := sources[s.Spec.Source.UID]
		switch parent, isCopy := v1alpha1.ReplicaOf(s); {
		case v1alpha1.Deleting(s):
		case model.Location{Node: s.Spec.NodeName, Serial: model.StorageOf(source).Serial, Pool: s.Status.PoolGUID}.Is(place):
			here = append(here, Copy{Snapshot: s})
		case isCopy && s.Status.BackendGUID != "" && (source == nil || !leaving(source)):
			elsewhere[parent]++
		}
	}
	for i := range here {
		parent, _ := v1alpha1.ReplicaOf(here[i])
		here[i].Elsewhere = elsewhere[parent]
	}
	return here
}
