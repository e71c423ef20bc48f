package recovery_test

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/recovery"
)

func TestARecoveredVolumeGetsTheDomainsThatReachAllItsReplicas(t *testing.T) {
	var objects []client.Object
	for node, further := range map[string]eligibility.Domains{"a": {"x", "y"}, "b": {"y", "z"}} {
		o := thin("replica-"+node, "data", 1)
		l, _ := medium.ParseLabel(o.Label, o.Name)
		l.ParentUID, l.ParentName = uid("mirror"), "mirror"
		o.Label = l.String()
		d := drive(node, o)
		d.Spec.SerialNumber = node
		objects = append(objects, d, &v1alpha1.StorageNode{ObjectMeta: metav1.ObjectMeta{Name: node}, Spec: v1alpha1.StorageNodeSpec{NetworkDomain: "hub", ReachableFrom: further}})
	}
	api := newAPI(t, objects...)
	got := recovery.PersistentVolumeOf(find(t, api, recovery.Options{}).Items[0])
	if domains := (network.Settings{TopologyKey: "key"}).Promised(got); !slices.Equal(domains, eligibility.Domains{"hub", "y"}) {
		t.Errorf("its pods may run in %v", domains)
	}
}
