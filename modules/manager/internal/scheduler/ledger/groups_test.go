package ledger

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/scheduler"
)

// replica is the partition of a claim in namespace shop.
func replica(claim string, rules v1alpha1.PlacementRules) *v1alpha1.NVMePartition {
	p := aPartition(claim, unit)
	p.Annotations, p.Spec.Placement = map[string]string{v1alpha1.RequestedByAnnotation: "shop/" + claim}, rules
	return p
}

// cluster has nodes n1, n2 and so on with blank drives n1-1, n1-2 and so on. Earlier ones are larger.
func cluster(nodes, drives int) *Ledger {
	l := newLedger(fixed)
	for n := 1; n <= nodes; n++ {
		node := aNode(fmt.Sprint("n", n))
		node.Spec.VolumeManagers = []v1alpha1.VolumeManager{v1alpha1.VolumeManagerLVMThin}
		l.nodeSeen(node)
		l.leaseSeen(aLease(node.Name, now))
		for d := 1; d <= drives; d++ {
			name := fmt.Sprint(node.Name, "-", d)
			l.accountSeen(aDevice(name, node.Name, int64(1000-100*n-10*d)*unit))
			l.claimSeen(aClaim(name, node.Name))
		}
	}
	return l
}

// steps bring a volume as far as a decision, a reservation or a placement.
var steps = map[string]func(*testing.T, *Ledger, *v1alpha1.NVMePartition){
	"at once":  func(t *testing.T, l *Ledger, p *v1alpha1.NVMePartition) { mustDecide(t, l, p) },
	"reserved": func(t *testing.T, l *Ledger, p *v1alpha1.NVMePartition) { mustPlace(t, l, p) },
	"in turn": func(t *testing.T, l *Ledger, p *v1alpha1.NVMePartition) {
		l.volumeSeen(placed(p, mustPlace(t, l, p), "2"))
	},
}

func TestGroups(t *testing.T) {
	for name, c := range map[string]struct {
		claims string
		rules  v1alpha1.PlacementRules
		want   string
	}{
		"a StatefulSet":       {"data-db-0 data-db-1 data-db-2 data-db-10", v1alpha1.PlacementRules{}, "n1-1 n2-1 n1-2 n2-2"},
		"two templates":       {"data-db-0 wal-db-0 data-db-1 wal-db-1", v1alpha1.PlacementRules{}, "n1-1 n1-1 n2-1 n2-1"},
		"no StatefulSet":      {"thin-1 thin-2 a-b-c a-b-01", v1alpha1.PlacementRules{}, "n1-1 n1-1 n1-1 n1-1"},
		"not spread":          {"data-db-0 data-db-1", v1alpha1.PlacementRules{Spread: v1alpha1.SpreadOff}, "n1-1 n1-1"},
		"a label":             {"a b c", v1alpha1.PlacementRules{SpreadGroup: "shop/app=db"}, "n1-1 n2-1 n1-2"},
		"together, not apart": {"data-db-0 data-db-1", v1alpha1.PlacementRules{TogetherGroup: "shop/app=db"}, "n1-1 n1-1"},
	} {
		for how, step := range steps {
			t.Run(name+"/"+how, func(t *testing.T) {
				l := cluster(2, 2)
				var got []string
				for claim := range strings.FieldsSeq(c.claims) {
					p := replica(claim, c.rules)
					step(t, l, p)
					got = append(got, strings.TrimPrefix(l.volumes[p.UID].location().Serial, "serial-"))
				}
				if !slices.Equal(got, strings.Fields(c.want)) {
					t.Errorf("drives %v, want %s", got, c.want)
				}
			})
		}
	}
}

func TestARequiredSpreadWaitsForAFailureDomain(t *testing.T) {
	l, rules := cluster(1, 2), v1alpha1.PlacementRules{Spread: v1alpha1.SpreadRequired}
	first, second, again := replica("data-db-0", rules), replica("data-db-1", rules), replica("data-db-0", rules)
	steps["in turn"](t, l, first)
	if got := l.Place(second, nil).Refusal; got != "0/2 drives can hold 4Mi: 2 "+string(scheduler.HasSibling) {
		t.Fatalf("refusal %q", got)
	}
	again.Name, again.UID = "again", "again"
	mustDecide(t, l, again) // the first one was retained, and its claim was created again
	told := changes(l)
	l.volumeGone(again)
	l.volumeGone(first)
	if mustDecide(t, l, second); !told.Room || len(l.groups) != 1 {
		t.Errorf("woken: %t; groups %v", told.Room, l.groups)
	}
}

func TestANewManagerCountsSiblingsThatAreOnlyReserved(t *testing.T) {
	before, after, first := cluster(2, 1), cluster(2, 1), replica("data-db-0", v1alpha1.PlacementRules{})
	after.accountSeen(reserve(t, before, mustDecide(t, before, first)))
	after.volumeSeen(first)
	if got := mustDecide(t, after, replica("data-db-1", v1alpha1.PlacementRules{})); got != "n2-1" {
		t.Errorf("drive %s, want n2-1", got)
	}
}

func TestLayoutsLeaveBlankDrives(t *testing.T) {
	for how, step := range steps {
		t.Run(how, func(t *testing.T) {
			l, volumes := cluster(1, 3), map[string]int{}
			for i := range 20 {
				p := aPartition(fmt.Sprint("thin", i), unit)
				p.Spec.VolumeManager = v1alpha1.VolumeManagerLVMThin
				step(t, l, p)
				if volumes[l.volumes[p.UID].location().Serial]++; i == busyVolumes-1 && len(volumes) != 1 {
					t.Errorf("a few volumes took several drives: %v", volumes)
				}
			}
			if got := mustDecide(t, l, aPartition("plain", unit)); len(volumes) != 2 || got != "n1-3" {
				t.Errorf("thin volumes are on %v, and the partition on %s", volumes, got)
			}
		})
	}
}

func TestAClaimFixesTheLayout(t *testing.T) {
	l, claim := cluster(1, 2), aClaim("n1-2", "n1")
	claim.Spec.Layout = v1alpha1.LayoutLVMThin
	l.claimSeen(claim)
	thin, large := aPartition("thin", unit), aPartition("large", 885*unit)
	thin.Spec.VolumeManager = v1alpha1.VolumeManagerLVMThin
	mustDecide(t, l, large)
	if got := l.Place(aPartition("more", 100*unit), nil).Refusal; !strings.HasSuffix(got, "1 claimed for another layout, 1 insufficient space") {
		t.Errorf("refusal %q", got)
	}
	if l.volumeGone(large); mustDecide(t, l, thin) != "n1-2" {
		t.Error("the thin volume opened the blank drive")
	}
}

func TestASelectorThatIsNoneIsRefused(t *testing.T) {
	got := cluster(1, 1).Place(replica("p", v1alpha1.PlacementRules{NodeSelector: "a b"}), nil).Refusal
	if !strings.HasPrefix(got, `spec.placement: nodeSelector "a b" is no label selector`) {
		t.Errorf("refusal %q", got)
	}
}
