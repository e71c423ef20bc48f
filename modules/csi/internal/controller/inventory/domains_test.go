package inventory

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAReplicatedVolumeIsPromisedWhatReachesAllReplicas(t *testing.T) {
	type domains = eligibility.Domains
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	api := fake.NewClientBuilder().WithScheme(scheme).WithObjects(&v1alpha1.RDMAStorageNode{ObjectMeta: metav1.ObjectMeta{Name: "down"}})
	for name, further := range map[string]domains{"a": {"x", "y"}, "b": {"y"}, "down": {"x"}} {
		api.WithObjects(&v1alpha1.StorageNode{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: v1alpha1.StorageNodeSpec{NetworkDomain: "hub", ReachableFrom: further}})
	}
	i := &Inventory{cached: api.Build(), defaultDomain: "default"}
	for name, c := range map[string]struct {
		second  v1alpha1.Replica
		initial int32
		want    domains
	}{
		"two replicas":           {second: v1alpha1.Replica{Node: "b", State: v1alpha1.ReplicaStale}, want: domains{"hub", "y"}},
		"one that is removed":    {second: v1alpha1.Replica{Node: "b", State: v1alpha1.ReplicaRemoving}, want: domains{"hub", "x", "y"}},
		"that of a clone":        {second: v1alpha1.Replica{Node: "b", Guest: true}, want: domains{"hub", "x", "y"}},
		"one waits for its node": {initial: 1, want: domains{"hub", "x"}},
		"no domain reaches both": {second: v1alpha1.Replica{Node: "undeclared"}},
	} {
		m := &v1alpha1.VolumeMirror{
			Spec:   v1alpha1.VolumeMirrorSpec{InitialReplicas: c.initial},
			Status: v1alpha1.VolumeMirrorStatus{Size: 1, Replicas: []v1alpha1.Replica{{Node: "a", State: v1alpha1.ReplicaCurrent}, c.second}},
		}
		if got, err := i.Promise(t.Context(), m, nil); err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, %v; want %v", name, got, err, c.want)
		}
	}
}

func TestAnUnrequestedDomainDoesNotCostTheOnlySpareNode(t *testing.T) {
	type domains = eligibility.Domains
	both, one := domains{"default", "rack"}, domains{"default"}
	for name, c := range map[string]struct {
		requested domains
		nodes     []domains
		want      domains
	}{
		"the spare is not reached": {one, []domains{both, both, one}, one},
		"it was requested":         {domains{"rack"}, []domains{both, both, one}, both},
		"another spare is reached": {one, []domains{one, both, both, both}, both},
		"there is no spare":        {one, []domains{both, both}, both},
	} {
		if got := withSpare(both, c.requested, c.nodes, 2); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
