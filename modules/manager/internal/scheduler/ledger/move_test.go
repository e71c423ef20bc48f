package ledger

import (
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestRefusesMove(t *testing.T) {
	l := cluster(3, 1)
	rules := v1alpha1.PlacementRules{PreferredNode: "n1"}
	first, sibling := replica("data-db-0", rules), replica("data-db-1", v1alpha1.PlacementRules{})
	steps["in turn"](t, l, first)
	steps["in turn"](t, l, sibling)
	for name, c := range map[string]struct {
		node   string
		size   int64
		spread v1alpha1.Spread
		want   bool
	}{
		"away from the first pod's node":      {"n3", unit, "", true},
		"no capacity":                         {"n3", 900 * unit, "", false},
		"beside a sibling":                    {"n2", unit, "", true},
		"beside a sibling that it must avoid": {"n2", unit, v1alpha1.SpreadRequired, false},
		"no storage node":                     {"consumer", unit, "", false},
	} {
		next := replica("data-db-0", rules)
		next.SetSize(c.size)
		next.Spec.Placement.Spread = c.spread
		if why := l.RefusesMove(first, next, c.node); (why == "") != c.want {
			t.Errorf("%s: got %q", name, why)
		}
	}
}
