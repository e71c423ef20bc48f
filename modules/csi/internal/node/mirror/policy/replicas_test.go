package policy

import (
	"slices"
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

func TestReadsGoToThePodsNodeAndThenToItsZone(t *testing.T) {
	all := []record.Leg{{Name: "far", Node: "a"}, {Name: "zone", Node: "b", SameZone: true}, {Name: "own", Node: "c", SameZone: true}}
	if got := record.Names(NearestFirst(all, "c")); !slices.Equal(got, []string{"own", "zone", "far"}) {
		t.Errorf("the order is %v", got)
	}
}
