package whatif

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
)

// Copy is one copy of a snapshot on a drive or node that is given up.
type Copy struct {
	*v1alpha1.Snapshot
	// Elsewhere are the nodes of the other copies that can be read and are not being given up too.
	Elsewhere []string
	// OutOfService are the nodes of the other copies that are down, missing or evacuated.
	OutOfService []string
}

// Consequence says what giving it up means for the snapshot.
func (c Copy) Consequence() string {
	switch {
	case len(c.Elsewhere) > 0:
		return "it has a copy elsewhere, on " + strings.Join(c.Elsewhere, " and ") + ". A new snapshot has a copy on each replica"
	case len(c.OutOfService) > 0:
		return "it has no other copy in service. Deleting the snapshot also deletes what is out of service on " +
			strings.Join(c.OutOfService, " and ") + ". To keep its data, restore it into a new claim"
	case c.Spec.Group != nil:
		return "this is its only copy. It is deleted only with its group. To keep its data, restore it into a new claim"
	}
	return "this is its only copy. To keep its data, restore it into a new claim"
}

// Copies lists the snapshots at a place, which is a node, a serial number or a pool's GUID. The replicas are all that the cluster has.
func Copies(i *gather.Inventory, replicas []v1alpha1.Slice, place string) (here []Copy) {
	drives := map[types.UID]string{}
	elsewhere, outOfService := map[handle.Handle][]string{}, map[handle.Handle][]string{}
	for _, v := range replicas {
		drives[v1alpha1.OriginalUID(v)] = model.StorageOf(v).Serial
	}
	for n := range i.Snapshots {
		s := &i.Snapshots[n]
		at := model.Location{Node: s.Spec.NodeName, Serial: drives[s.Spec.Source.UID], Pool: s.Status.PoolGUID}
		switch parent, isCopy := v1alpha1.ReplicaOf(s); {
		case v1alpha1.Deleting(s):
		case at.Is(place):
			here = append(here, Copy{Snapshot: s})
		case !isCopy || s.Status.BackendGUID == "":
		case inService(i, at):
			elsewhere[parent] = append(elsewhere[parent], at.Node)
		default:
			outOfService[parent] = append(outOfService[parent], at.Node)
		}
	}
	for n := range here {
		parent, _ := v1alpha1.ReplicaOf(here[n])
		here[n].Elsewhere = slices.Sorted(slices.Values(elsewhere[parent]))
		here[n].OutOfService = slices.Sorted(slices.Values(outOfService[parent]))
	}
	return here
}

// inService is false for a drive or pool that is known to be down, missing or evacuated.
func inService(i *gather.Inventory, at model.Location) bool {
	switch node := target(i, at.Node); {
	case node != nil && meta.IsStatusConditionFalse(node.Status.Conditions, v1alpha1.ConditionReady):
	case slices.ContainsFunc(i.Claims, func(c v1alpha1.NVMeDeviceClaim) bool { return c.Spec.SerialNumber == at.Serial && c.Spec.Evacuate }):
	case slices.ContainsFunc(i.Devices, func(d v1alpha1.NVMeDevice) bool {
		return d.Spec.NodeName == at.Node && d.Spec.SerialNumber == at.Serial && meta.IsStatusConditionFalse(d.Status.Conditions, v1alpha1.ConditionHardwareAvailable)
	}):
	case slices.ContainsFunc(i.Owners, func(o v1alpha1.StorageNode) bool {
		return o.Name == at.Node && (o.Spec.Evacuate || at.Pool != "" && !slices.ContainsFunc(o.Status.Pools, func(p v1alpha1.PoolStatus) bool { return p.GUID == at.Pool && p.Ready }))
	}):
	default:
		return true
	}
	return false
}
