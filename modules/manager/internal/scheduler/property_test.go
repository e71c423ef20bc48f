package scheduler

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func pick[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }

func randomNodes(random *rand.Rand) (nodes []*Node) {
	rarely := func() bool { return random.IntN(6) == 0 }
	for i := range 1 + random.IntN(5) {
		free := make([]int64, 1+random.IntN(4))
		for d := range free {
			free[d] = random.Int64N(12)
		}
		n := aNode(strconv.Itoa(i)+"-", free...)
		n.Domains, n.Unschedulable, n.Labels = pick(random, domains("near"), domains("far"), domains("far", "near")), rarely(), pick(random, nil, map[string]string{"zone": "a"}, map[string]string{"zone": "b"})
		for _, c := range n.candidates {
			c.Blank, c.Busy, c.Near = random.IntN(2) == 0, random.IntN(2) == 0, pick(random, nil, n.Transports)
			c.Store.(*Drive).Claim.Labels = pick(random, nil, map[string]string{"tier": "fast"})
			if rarely() {
				c.Refusal = eligibility.DriveCordoned
			}
		}
		nodes = append(nodes, n)
	}
	return nodes
}

func randomRequest(t *testing.T, random *rand.Rand, nodes []*Node) *Request {
	spec := partitions
	spec.NodeSelector, spec.DriveSelector = pick(random, "", "", "zone"), pick(random, "", "", "tier")
	spec.FailureDomain, spec.Spread = pick(random, "", "zone"), pick(random, "", "", v1alpha1.SpreadRequired)
	r := aRequest(t, spec)
	r.Size, r.PreferredNode = (1+random.Int64N(4))*unit, pick(random, "", pick(random, nodes...).Name)
	r.Topology.Preferred = pick(random, nil, []v1alpha1.DomainName{"near"})
	for range random.IntN(3) {
		n := pick(random, nodes...)
		r.AddSibling(n, pick(random, n.candidates...).Location)
	}
	r.Together = pick(random, nil, nil, nil, nil, &pick(random, pick(random, nodes...).candidates...).Location)
	return r
}

// exhaustive runs every rule for every candidate, and keeps no results.
func exhaustive(r *Request, nodes []*Node) *Candidate {
	rejected := Explain(r, nodes)
	var best ranked
	for _, n := range nodes {
		for _, c := range n.candidates {
			if slices.ContainsFunc(rejected, func(no Rejection) bool { return no.Candidate == c }) {
				continue
			}
			this := ranked{Candidate: c}
			for i, score := range scores {
				this.costs[i] = score.cost(r, n, c)
			}
			if best.Candidate == nil || this.compare(&best) < 0 {
				best = this
			}
		}
	}
	return best.Candidate
}

// Random requests fill random inventories. The shortlists of earlier requests stay.
func TestPropertiesOfDecisions(t *testing.T) {
	placed, refused := 0, 0
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 1))
		nodes := randomNodes(random)
		for range 30 {
			r := randomRequest(t, random, nodes)
			random.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
			chosen := Decide(r, nodes)
			if want := exhaustive(r, nodes); chosen != want {
				t.Fatalf("seed %d: chose %v, and the exhaustive search %v", seed, chosen, want)
			}
			if chosen == nil {
				refused++
				continue
			}
			placed++
			n := nodes[slices.IndexFunc(nodes, func(n *Node) bool { return n.Name == chosen.Node })]
			others := slices.DeleteFunc(slices.Clone(nodes), func(n *Node) bool { return n.Unschedulable })
			room := &chosen.Store.(*Drive).Room
			switch {
			case room.Free < r.Size:
				t.Fatalf("seed %d: %s is overcommitted", seed, chosen.Name)
			case n.Unschedulable && exhaustive(r, others) != nil:
				t.Fatalf("seed %d: chose the cordoned node %s without need", seed, n.Name)
			case r.Spread == v1alpha1.SpreadRequired && r.inDomain[r.failureDomain(n)] > 0, r.Together != nil && *r.Together != chosen.Location:
				t.Fatalf("seed %d: %s breaks the rule of a group", seed, chosen.Name)
			}
			room.Free, chosen.Blank = room.Free-r.Size, false
			n.Update(n.NodeFacts, n.candidates)
		}
	}
	if placed < 1000 || refused < 1000 {
		t.Errorf("%d were placed and %d refused: the test proves little", placed, refused)
	}
}

func TestADecisionAllocatesNothing(t *testing.T) {
	r, nodes := aRequest(t, partitions), []*Node{aNode("a", 2, 3)}
	if got := testing.AllocsPerRun(100, func() { Decide(r, nodes) }); got > 0 {
		t.Errorf("%v allocations", got)
	}
}
