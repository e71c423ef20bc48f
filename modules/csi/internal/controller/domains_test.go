package controller_test

import (
	"slices"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
)

func TestFurtherDomainsGetCapacityAndVolumes(t *testing.T) {
	for name, free := range map[string]int64{"hub-a": 300 * mib, "hub-b": 100 * mib, "hub-c": 200 * mib} {
		s := controlplanetest.NewStorage(name, "hub", "S-"+name, free)
		if name != "hub-c" {
			s.Owner.Spec.ReachableFrom = []v1alpha1.DomainName{"spoke"}
		}
		server.Provide(t, s)
	}
	h := newHarness(t, controlplanetest.Behaviour{StorageNode: "hub-a"})
	for c, want := range map[[2]string]int64{{"hub", "1"}: 600 * mib, {"spoke", "1"}: 400 * mib, {"spoke", "2"}: 100 * mib, {"spoke", "3"}: 0} {
		request := capacityIn(c[0])
		request.Parameters["replicas"] = c[1]
		r, err := h.GetCapacity(h.within(enough), request)
		if h.must(err); r.GetAvailableCapacity() != want {
			t.Errorf("domain %s has %d bytes for %s replicas, want %d", c[0], r.GetAvailableCapacity(), c[1], want)
		}
	}

	r, err := h.CreateVolume(h.within(enough), createRequest("pvc-1", inDomain("spoke")))
	h.must(err)
	var got []string
	for _, topology := range r.GetVolume().GetAccessibleTopology() {
		got = append(got, topology.GetSegments()[topologyKey])
	}
	if !slices.Equal(got, []string{"hub", "spoke"}) {
		t.Errorf("the volume is accessible from %v", got)
	}
}
