package plan_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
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
		p := mirrortest.New(current, current)
		p.Mirror.Spec.Replicas = c.replicas
		p.Mirror.Status.Verification = &c.last
		p.Decide()
		got := "absent"
		if v := meta.FindStatusCondition(p.Mirror.Status.Conditions, v1alpha1.ConditionVerified); v != nil {
			got = string(v.Status) + ": " + v.Message
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
