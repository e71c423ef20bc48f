package preflight_test

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/preflight"
)

func TestNetworkDomainsAreComparedWithNodesAndVolumes(t *testing.T) {
	for want, further := range map[string]eligibility.Domains{
		"ok reachable from network domains hub, edge":                   {"edge"},
		"warning spec.reachableFrom has network domain egde, and no":    {"edge", "egde"},
		"warning the node is not reachable from network domain edge, w": nil,
	} {
		c := ready()
		c.Nodes[0].Labels = map[string]string{v1alpha1.TopologyKey: "edge"}
		c.Owners = []v1alpha1.StorageNode{{ObjectMeta: metav1.ObjectMeta{Name: "a"}, Spec: v1alpha1.StorageNodeSpec{NetworkDomain: "hub", ReachableFrom: further}}}
		c.Stored = map[string][]*corev1.PersistentVolume{"a": {{Spec: corev1.PersistentVolumeSpec{NodeAffinity: c.Network.Affinity(eligibility.Domains{"hub", "edge"})}}}}
		got := slices.DeleteFunc(preflight.Check(c).Findings, func(f preflight.Finding) bool { return f.Check != "network domains" })
		if len(got) != 1 || !strings.HasPrefix(string(got[0].Result)+" "+got[0].Message, want) {
			t.Errorf("got %+v, want %q", got, want)
		}
	}
}
