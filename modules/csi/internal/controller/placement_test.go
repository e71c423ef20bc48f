package controller_test

import (
	"maps"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
)

func TestGetCapacityFollowsThePlacementRules(t *testing.T) {
	const domain = "rack-rules"
	plain, fast := controlplanetest.NewStorage("rules-a", domain, "RULES-A", 100*mib), controlplanetest.NewStorage("rules-b", domain, "RULES-B", 200*mib)
	fast.Node.Spec.NodeLabels, fast.Claim.Labels = map[string]string{"zone": "b"}, map[string]string{"tier": "fast"}
	fast.Node.Spec.Unschedulable = true // and so the last choice, which still counts
	thin, pool := controlplanetest.NewStorage("rules-c", domain, "RULES-C", 400*mib), controlplanetest.NewPool("rules-d", domain, "7701", 800*mib)
	thin.Claim.Spec.Layout, pool.Owner.Spec.CordonedPoolGUIDs = v1alpha1.LayoutLVMThin, pool.Owner.Spec.AuthoritativePoolGUIDs
	for _, s := range []*controlplanetest.Storage{plain, fast, thin, pool} {
		server.Provide(t, s)
	}
	h := newHarness(t, controlplanetest.Behaviour{})
	for _, c := range []struct {
		parameters map[string]string
		want       int64
	}{
		{nil, 300 * mib},
		{map[string]string{"node-selector": "!zone"}, 100 * mib},
		{map[string]string{"drive-selector": "tier=fast"}, 200 * mib},
		{map[string]string{"failure-domain": "zone"}, 300 * mib},
		{map[string]string{"failure-domain": "zone", "spread": "required"}, 200 * mib},
		{map[string]string{"target-backend": "zfs"}, 0},
	} {
		got, err := h.GetCapacity(h.within(enough), capacityIn(domain, func(r *csi.GetCapacityRequest) { maps.Copy(r.Parameters, c.parameters) }))
		if h.must(err); got.GetAvailableCapacity() != c.want {
			t.Errorf("%v: %d bytes, want %d", c.parameters, got.GetAvailableCapacity(), c.want)
		}
	}
}

func TestCreateVolumeTakesGroupsAndNodeFromTheClaim(t *testing.T) {
	h := newHarness(t, controlplanetest.Behaviour{})
	api, err := client.New(server.Config(), client.Options{Scheme: server.Scheme()})
	h.must(err)
	h.must(api.Create(t.Context(), &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: h.namespace, Name: "db", Labels: map[string]string{"cluster": "shop", "instance": "1"},
			Annotations: map[string]string{"volume.kubernetes.io/selected-node": nodeB},
		},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
		},
	}))
	for claim, want := range map[string]v1alpha1.PlacementRules{
		"db":      {NodeSelector: "a=b", SpreadGroup: h.namespace + "/cluster=shop", TogetherGroup: h.namespace + "/cluster=shop,instance=1", PreferredNode: nodeB},
		"deleted": {NodeSelector: "a=b"},
	} {
		r := createRequest("pvc-" + claim)
		maps.Copy(r.Parameters, map[string]string{
			"csi.storage.k8s.io/pvc/namespace": h.namespace, "csi.storage.k8s.io/pvc/name": claim,
			"node-selector": "a=b", "spread-by-label": "cluster,role", "keep-together-by-label": "instance,cluster", "prefer-pod-node": "true",
		})
		_, err := h.CreateVolume(h.within(enough), r)
		h.must(err)
		p := &v1alpha1.NVMePartition{}
		if h.must(api.Get(t.Context(), client.ObjectKey{Namespace: h.namespace, Name: r.GetName()}, p)); p.Spec.Placement != want {
			t.Errorf("claim %s: %+v, want %+v", claim, p.Spec.Placement, want)
		}
	}
}
