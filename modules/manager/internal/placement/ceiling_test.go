package placement

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestCeilingsChangeNoDecision(t *testing.T) {
	nears := [][]v1alpha1.Transport{nil, {v1alpha1.TransportTCP}, {v1alpha1.TransportRDMA}}
	domains := []v1alpha1.DomainName{"near", "far"}
	for seed := range uint64(2000) {
		random := rand.New(rand.NewPCG(seed, 1))
		nodes := make([]*Node, 5)
		for n := range nodes {
			drives := make([]Drive, random.IntN(5))
			for i := range drives {
				d := aDrive(fmt.Sprint(random.IntN(20)), random.Int64N(4)*unit)
				d.Near, d.Full = nears[random.IntN(len(nears))], random.IntN(5) == 0
				if random.IntN(5) == 0 {
					d.Refusal = eligibility.DriveCordoned
				}
				drives[i] = d
			}
			nodes[n] = node(fmt.Sprint(n), drives...)
			nodes[n].Domain = domains[random.IntN(len(domains))]
		}
		request := Request{Size: unit, Backend: v1alpha1.BackendKernel, Transport: v1alpha1.TransportTCP}
		request.Topology.Preferred = domains[:random.IntN(2)]
		got, _ := Decide(now, request, nodes)
		for _, n := range nodes {
			n.Ceiling.Free = math.MaxInt64
		}
		if want, _ := Decide(now, request, nodes); got != want {
			t.Fatalf("seed %d: chose %+v, and %+v without ceilings", seed, got, want)
		}
	}
}

func TestDrivesBelowALowCeilingAreNotChecked(t *testing.T) {
	nodes := []*Node{node("a", aDrive("a1", unit)), node("b", aDrive("b1", 2*unit))}
	nodes[0].Drives[0].Free = 9 * unit // wins if it is checked
	request := Request{Size: unit, Backend: v1alpha1.BackendKernel, Transport: v1alpha1.TransportTCP}
	if got, _ := Decide(now, request, nodes); got.Device != "b1" {
		t.Errorf("chose %q, want b1", got.Device)
	}
}
