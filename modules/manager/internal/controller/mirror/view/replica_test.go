package view_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

func TestUnavailable(t *testing.T) {
	noObject := factsOfB(func(f *view.Facts) { f.Object = nil })
	noUID := statusOfB(func(r *v1alpha1.Replica) { r.UID = "" })
	refused := conditionsOfB(metav1.Condition{Type: v1alpha1.ConditionPlaced, Status: metav1.ConditionFalse, Reason: "Full", Message: "no drive"})
	unplaced := func(f *fixture) { f.Partition("b").Spec.NodeName = "" }
	for name, c := range map[string]struct {
		changes changes
		want    string
	}{
		"exported":                {nil, ""},
		"never created":           {changes{noObject, noUID}, "it is not created yet"},
		"deleted":                 {changes{noObject}, "its object was deleted"},
		"on a silent node":        {changes{silent("b")}, "its storage node is silent"},
		"refused":                 {changes{refused, unplaced}, "Full: no drive"},
		"placed after a refusal":  {changes{refused}, "it is not exported yet"},
		"smaller than its volume": {changes{func(f *fixture) { f.Mirror.Status.Size *= 2 }}, "it is not expanded yet"},
	} {
		why, unavailable := given(c.changes...).Replica("b").Unavailable()
		if why != c.want || unavailable != (c.want != "") {
			t.Errorf("%s: got %q and %t, want %q", name, why, unavailable, c.want)
		}
	}
}

func TestIndispensable(t *testing.T) {
	both := []string{"a", "b"}
	for name, c := range map[string]struct {
		last  *v1alpha1.Verification
		state v1alpha1.ReplicaState
		want  bool
	}{
		"never verified":          {nil, current, false},
		"equal":                   {&v1alpha1.Verification{Replicas: both}, current, false},
		"different":               {&v1alpha1.Verification{Replicas: both, DifferentBytes: 1}, current, true},
		"it is the outlier":       {&v1alpha1.Verification{Replicas: both, DifferentBytes: 1, Outlier: "a"}, current, false},
		"the other is repaired":   {&v1alpha1.Verification{Replicas: both, DifferentBytes: 1}, stale, false},
		"it was not compared yet": {&v1alpha1.Verification{Replicas: []string{"b", "c"}, DifferentBytes: 1}, current, false},
	} {
		f := given(inState("b", c.state))
		f.Mirror.Status.Verification = c.last
		if got := f.Replica("a").Indispensable(); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
