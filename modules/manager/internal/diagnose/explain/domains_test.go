package explain_test

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
)

func TestARemovedDomainIsANoteUntilAPodThereCannotStart(t *testing.T) {
	s := well()
	s.Volume.Spec.NodeAffinity = s.Network.Affinity(eligibility.Domains{"hub", "edge"})
	s.StorageNodes = []v1alpha1.StorageNode{{ObjectMeta: metav1.ObjectMeta{Name: "a"}, Spec: v1alpha1.StorageNodeSpec{NetworkDomain: "hub"}}}
	for i := range s.Nodes {
		s.Nodes[i].Labels = map[string]string{v1alpha1.TopologyKey: "edge"}
	}
	if v := explain.Explain(*s); v.State != explain.OK || !strings.Contains(v.Note, "not reachable from network domain edge") {
		t.Errorf("with a running pod: %+v", v.Finding)
	}
	starting(s, time.Minute)
	if v := explain.Explain(*s); v.State != explain.Broken || v.Reason != "DomainUnreachable" {
		t.Errorf("with a pod that starts: %+v", v.Finding)
	}
	s.StorageNodes[0].Spec.ReachableFrom = eligibility.Domains{"edge"}
	if v := explain.Explain(*s); v.Reason == "DomainUnreachable" || v.Note != "" {
		t.Errorf("with the domain listed: %+v", v.Finding)
	}
}
