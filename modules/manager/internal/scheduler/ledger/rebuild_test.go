package ledger

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/scheduler"
)

// Whatever happens to drives, claims and volumes, the snapshot is what deriving all of
// it again makes, although an event derives its own drive only.
func TestTheSnapshotIsWhatDerivingAllOfItMakes(t *testing.T) {
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 1))
		l, version, volumes := newLedger(fixed, 9*unit, 9*unit), 10, map[string]*v1alpha1.NVMePartition{}
		pick := func() (device, node string) {
			return fmt.Sprintf("d%d", 1+random.IntN(4)), fmt.Sprintf("n%d", 1+random.IntN(2))
		}
		steps := map[string]func(){
			"device": func() {
				name, node := pick()
				d := aDevice(name, node, int64(5+random.IntN(5))*unit)
				if random.IntN(4) == 0 {
					d.Spec.SerialNumber = "serial-d1"
				}
				version++
				d.ResourceVersion = fmt.Sprint(version)
				l.accountSeen(d)
			},
			"device gone": func() {
				name, node := pick()
				l.accountGone(aDevice(name, node, unit))
			},
			"claim": func() {
				c := aClaim(pick())
				if random.IntN(4) == 0 {
					c.DeletionTimestamp = ptr.To(metav1.Now())
				}
				l.claimSeen(c)
			},
			"close":      func() { l.CloseClaim(aClaim(pick())) },
			"claim gone": func() { l.claimGone(aClaim(pick())) },
			"place": func() {
				p := aPartition(fmt.Sprintf("p%d", random.IntN(9)), int64(1+random.IntN(3))*unit)
				volumes[p.Name] = p
				if d := l.Place(p, nil); d.Placement != nil {
					l.volumeSeen(placed(p, d.Placement, "2"))
				}
			},
			"reserve": func() {
				for id, a := range l.accounts {
					if len(a.decided) > 0 {
						reserve(t, l, id.Name)
						return
					}
				}
			},
			"volume gone": func() {
				for _, p := range volumes {
					delete(volumes, p.Name)
					l.volumeGone(p)
					return
				}
			},
		}
		names := []string{"device", "device gone", "claim", "close", "claim gone", "place", "place", "reserve", "volume gone"}
		for step := range 60 {
			name := names[random.IntN(len(names))]
			steps[name]()
			candidates := func() (all []*scheduler.Candidate) {
				for _, node := range []string{"n1", "n2"} {
					all = append(all, l.nodes[node].candidates()...)
				}
				return all
			}
			before := candidates()
			for _, n := range l.nodes {
				l.refreshNode(n)
			}
			if !reflect.DeepEqual(candidates(), before) {
				t.Fatalf("seed %d, step %d, %s (-again +snapshot):\n%s", seed, step, name, cmp.Diff(candidates(), before))
			}
		}
	}
}

// BenchmarkSeen is what an event of one volume costs a manager that knows so many
// others on its node. It is to be the same: they are on other drives.
func BenchmarkSeen(b *testing.B) {
	const drives = 80
	for _, volumes := range []int{100, 10000} {
		b.Run(fmt.Sprintf("volumes=%d", volumes), func(b *testing.B) {
			l := newLedger(fixed)
			for d := range drives {
				name := fmt.Sprintf("d%d", d)
				l.accountSeen(aDevice(name, "n1", 1000*unit))
				l.claimSeen(aClaim(name, "n1"))
			}
			at := func(i int) *v1alpha1.NVMePartition {
				p, device := aPartition(fmt.Sprintf("p%d", i), unit), aDevice(fmt.Sprintf("d%d", i%drives), "n1", 0)
				return placed(p, &Placement{Location: driveBook{device}.location(), Claim: *device.Status.ClaimRef}, "1")
			}
			// The first drive has two volumes, whatever the others have.
			for i := range volumes {
				if i%drives != 0 || i < 2*drives {
					l.volumeSeen(at(i))
				}
			}
			p := at(0)
			for b.Loop() {
				p.Spec.Size ^= 2 * unit
				l.volumeSeen(p)
			}
		})
	}
}

// BenchmarkPlace decides for a partition, counts it on its drive and forgets it again, in
// a Ledger with 1,000 nodes, 24 drives in each and 100,000 partitions.
func BenchmarkPlace(b *testing.B) {
	const nodes, drives, partitions = 1000, 24, 100_000
	l := newLedger(fixed)
	var places []*Placement
	for n := range nodes {
		node := fmt.Sprintf("n%d", n)
		l.nodeSeen(aNode(node))
		l.leaseSeen(aLease(node, now))
		for d := range drives {
			device := aDevice(fmt.Sprintf("%s-d%d", node, d), node, 1000*unit)
			l.accountSeen(device)
			l.claimSeen(aClaim(device.Name, node))
			places = append(places, &Placement{Location: driveBook{device}.location(), Claim: *device.Status.ClaimRef})
		}
	}
	for i := range partitions {
		l.volumeSeen(placed(aPartition(fmt.Sprintf("p%d", i), int64(1+i%7)*unit), places[i%len(places)], "1"))
	}
	for i := range 5 {
		l.volumeSeen(placed(replica(fmt.Sprint("data-db-", i), v1alpha1.PlacementRules{}), places[i*drives], "1"))
	}
	for name, p := range map[string]*v1alpha1.NVMePartition{
		"plain":      aPartition("new", unit),
		"with rules": replica("data-db-5", v1alpha1.PlacementRules{NodeSelector: "!retired", DriveSelector: "tier!=slow", Spread: v1alpha1.SpreadRequired, PreferredNode: "n7"}),
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if attempt := l.Place(p, nil); decidedDevice(l, p) == "" {
					b.Fatalf("nothing is decided: %+v", attempt)
				}
				l.volumeGone(p)
			}
		})
	}
}
