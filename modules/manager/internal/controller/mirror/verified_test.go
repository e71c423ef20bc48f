package mirror

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestVerifiedRepeatsTheLastComparison(t *testing.T) {
	for name, c := range map[string]struct {
		replicas int32
		last     v1alpha1.Verification
		want     string
	}{
		"equal":                      {2, v1alpha1.Verification{}, "True: the replicas are equal"},
		"blank blocks":               {2, v1alpha1.Verification{DiscardedBytes: 8192}, "True: the replicas are equal, except for 8Ki"},
		"failed":                     {2, v1alpha1.Verification{Error: "away"}, "Unknown: the replicas were not compared: away"},
		"failed after a difference":  {1, v1alpha1.Verification{Error: "away", DifferentBytes: 4096}, "False: the replicas differ in 4Ki"},
		"failed, with only one left": {1, v1alpha1.Verification{Error: "alone"}, "absent"},
	} {
		p := given(current, current)
		p.Spec.Replicas, p.Status.Verification = c.replicas, &c.last
		p.setVerified()
		got := "absent"
		if v := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionVerified); v != nil {
			got = string(v.Status) + ": " + v.Message
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
