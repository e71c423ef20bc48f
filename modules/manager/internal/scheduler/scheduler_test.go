package scheduler

import (
	"fmt"
	"math"
	"strconv"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const unit = int64(4) << 20

var now = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// aNode has a drive with partitions for each number of free units. The drives of node a are a1, a2 and so on.
func aNode(name string, free ...int64) *Node {
	n := &Node{Name: name, AliveUntil: now.Add(time.Second), NodeFacts: NodeFacts{
		Domains: domains("default"), Transports: []v1alpha1.Transport{v1alpha1.TransportTCP}, Backends: []v1alpha1.TargetBackend{v1alpha1.BackendKernel},
	}}
	for i, units := range free {
		id := name + strconv.Itoa(i+1)
		n.candidates = append(n.candidates, &Candidate{Location: model.Location{Node: name, Serial: id}, Name: id, Store: &Drive{
			Device: &v1alpha1.NVMeDevice{}, Claim: &v1alpha1.NVMeDeviceClaim{}, Room: eligibility.Room{Free: units * unit, Contiguous: math.MaxInt64},
		}})
	}
	return n
}

// withPools turns the node's drives into pools.
func withPools(n *Node) *Node {
	for _, c := range n.candidates {
		c.Location, c.Store = model.Location{Node: n.Name, Pool: v1alpha1.PoolGUID(c.Name)}, &Pool{Name: "tank", FreeBytes: c.Store.(*Drive).Room.Free}
	}
	return n
}

func aRequest(t testing.TB, spec ClassSpec) *Request {
	class, err := NewClass(spec)
	if err != nil {
		t.Fatal(err)
	}
	return &Request{Class: class, Now: now, Size: 2 * unit}
}

var partitions = ClassSpec{Kind: v1alpha1.KindNVMePartition, Target: v1alpha1.BackendKernel, Transport: v1alpha1.TransportTCP}

// scene has the nodes a and b with two candidates each. a1 has the most free capacity, then a2, b1 and b2.
type scene struct {
	*Request
	a, b *Node
	t    *testing.T
}

func (s *scene) class(change func(*ClassSpec)) {
	spec := s.ClassSpec
	change(&spec)
	s.Class = aRequest(s.t, spec).Class
}

func (s *scene) all(change func(*Node)) {
	change(s.a)
	change(s.b)
}

func (s *scene) drives(change func(*Drive)) {
	for _, c := range append(s.a.candidates[:2:2], s.b.candidates...) {
		change(c.Store.(*Drive))
	}
}

func (s *scene) siblings(n *Node, i int) { s.AddSibling(n, n.candidates[i].Location) }

type testCase struct {
	change func(*scene)
	// want is the candidate that is chosen, or the end of the message.
	want string
}

func run(t *testing.T, kind v1alpha1.VolumeKind, cases map[string]testCase) {
	for name, c := range cases {
		t.Run(noun(kind)+"/"+name, func(t *testing.T) {
			s := &scene{aRequest(t, partitions), aNode("a", 9, 8), aNode("b", 7, 6), t}
			if kind == v1alpha1.KindVolume {
				s.Request, s.a, s.b = aRequest(t, ClassSpec{Kind: kind, Transport: v1alpha1.TransportTCP}), withPools(s.a), withPools(s.b)
			}
			c.change(s)
			for _, nodes := range [][]*Node{{s.a, s.b}, {s.b, s.a}} {
				var got string
				want := c.want
				if chosen := Decide(s.Request, nodes); chosen != nil {
					got = chosen.Name
				} else {
					got, want = Message(s.Request, Explain(s.Request, nodes)), fmt.Sprintf("0/4 %ss can hold %dMi: %s", noun(kind), s.Size>>20, want)
				}
				if got != want {
					t.Errorf("got %q, want %q", got, want)
				}
			}
		})
	}
}

func TestRulesOfDrivesAndPools(t *testing.T) {
	zones := func(s *scene) {
		s.all(func(n *Node) { n.Labels = map[string]string{"zone": "one"} })
		s.class(func(c *ClassSpec) { c.FailureDomain = "zone" })
	}
	required := func(s *scene) { s.class(func(c *ClassSpec) { c.Spread = v1alpha1.SpreadRequired }) }
	cases := map[string]testCase{
		"the most free capacity": {func(*scene) {}, "a1"},
		"exactly enough":         {func(s *scene) { s.Size = 9 * unit }, "a1"},
		"too large":              {func(s *scene) { s.Size = 10 * unit }, "4 insufficient space"},
		"a preferred domain": {func(s *scene) {
			s.a.Domains, s.b.Domains, s.Topology.Preferred = domains("one"), domains("three", "two"), []v1alpha1.DomainName{"two", "one"}
		}, "b1"},
		"a requisite domain": {func(s *scene) { s.Topology.Requisite = []v1alpha1.DomainName{"far"} }, "4 outside the requested network domains"},
		"no portal":          {func(s *scene) { s.class(func(c *ClassSpec) { c.Transport = v1alpha1.TransportRDMA }) }, "4 no rdma portal"},
		"heartbeats that have just expired, or never came": {func(s *scene) { s.a.AliveUntil, s.b.AliveUntil = now, time.Time{} }, "4 storage node without heartbeat"},
		"the candidate's fault is named before its node's, and the most frequent first": {func(s *scene) {
			s.all(func(n *Node) { n.DriveRefusal, n.PoolRefusal = eligibility.NodeNotReady, eligibility.NodeNotReady })
			s.a.candidates[0].Refusal = eligibility.DriveUnclaimed
		}, "3 storage node not ready, 1 not claimed"},
		"a copy":  {func(s *scene) { s.Source = &s.b.candidates[1].Location }, "b2"},
		"a group": {func(s *scene) { s.Together = &s.b.candidates[1].Location }, "b2"},
		"a group on a full store": {func(s *scene) { s.Together, s.Size = &s.b.candidates[1].Location, 7*unit },
			"3 apart from its keep-together group, 1 insufficient space"},
		"a cordoned node": {func(s *scene) { s.a.Unschedulable = true }, "b1"},
		"a cordoned node, whatever else prefers it": {func(s *scene) {
			s.a.Unschedulable, s.PreferredNode, s.a.Domains, s.Topology.Preferred = true, "a", domains("one"), []v1alpha1.DomainName{"one"}
			s.siblings(s.b, 0)
		}, "b2"},
		"only a cordoned node can":    {func(s *scene) { s.a.Unschedulable, s.Size = true, 8*unit }, "a1"},
		"the pod's node":              {func(s *scene) { s.PreferredNode = "b" }, "b1"},
		"the pod's node is full":      {func(s *scene) { s.PreferredNode, s.Size = "b", 8*unit }, "a1"},
		"a sibling on the pod's node": {func(s *scene) { s.PreferredNode = "b"; s.siblings(s.b, 0) }, "a1"},
		"a selected node": {func(s *scene) {
			s.b.Labels = map[string]string{"tier": "fast"}
			s.class(func(c *ClassSpec) { c.NodeSelector = "tier=fast" })
		}, "b1"},
		"no selected node":      {func(s *scene) { s.class(func(c *ClassSpec) { c.NodeSelector = "tier" }) }, "4 not matching node-selector"},
		"a sibling":             {func(s *scene) { s.siblings(s.a, 1) }, "b1"},
		"a sibling on each":     {func(s *scene) { s.siblings(s.a, 0); s.siblings(s.b, 0) }, "a2"},
		"required":              {func(s *scene) { required(s); s.siblings(s.a, 0) }, "b1"},
		"required, and on each": {func(s *scene) { required(s); s.siblings(s.a, 0); s.siblings(s.b, 0) }, "4 " + string(HasSibling)},
		"one zone":              {func(s *scene) { zones(s); s.siblings(s.a, 0) }, "b1"},
		"one zone, required":    {func(s *scene) { zones(s); required(s); s.siblings(s.a, 0) }, "4 " + string(HasSibling)},
		"a sibling elsewhere in the zone": {func(s *scene) {
			zones(s)
			s.b.Labels["zone"] = "two"
			s.AddSibling(&Node{Name: "c", NodeFacts: s.a.NodeFacts}, model.Location{Node: "c"})
		}, "b1"},
		"no zones, required": {func(s *scene) { zones(s); required(s); s.all(func(n *Node) { n.Labels = nil }) }, "4 on a node without the failure-domain label"},
	}
	run(t, v1alpha1.KindNVMePartition, cases)
	run(t, v1alpha1.KindVolume, cases)
}

func TestRulesOfDrives(t *testing.T) {
	equal := func(s *scene) { s.drives(func(d *Drive) { d.Room.Free = 4 * unit }) }
	tcp, rdma := []v1alpha1.Transport{v1alpha1.TransportTCP}, []v1alpha1.Transport{v1alpha1.TransportRDMA}
	spdk := func(s *scene) { s.class(func(c *ClassSpec) { c.Target = v1alpha1.BackendSPDK }) }
	blank := func(s *scene) {
		s.a.candidates[0].Blank, s.a.candidates[1].Blank, s.b.candidates[0].Blank = true, true, true
	}
	run(t, v1alpha1.KindNVMePartition, map[string]testCase{
		"the first name":              {equal, "a1"},
		"a portal on its NUMA node":   {func(s *scene) { equal(s); s.a.candidates[0].Near, s.b.candidates[0].Near = rdma, tcp }, "b1"},
		"capacity before the portal":  {func(s *scene) { s.b.candidates[0].Near = tcp }, "a1"},
		"fragmented":                  {func(s *scene) { s.drives(func(d *Drive) { d.Room.Contiguous = unit }) }, "4 free space fragmented"},
		"too small before fragmented": {func(s *scene) { s.drives(func(d *Drive) { d.Room.Free, d.Room.Contiguous = unit, unit }) }, "4 insufficient space"},
		"too many partitions":         {func(s *scene) { s.drives(func(d *Drive) { d.Room.Full = true }) }, "4 too many partitions"},
		"another backend": {func(s *scene) {
			s.drives(func(d *Drive) { d.Room.Holders = []v1alpha1.TargetBackend{v1alpha1.BackendSPDK} })
		}, "4 held by another backend"},
		"a backend that no node has":     {spdk, "4 backend not served"},
		"a backend that one node has":    {func(s *scene) { spdk(s); s.b.Backends = append(s.b.Backends, v1alpha1.BackendSPDK) }, "b1"},
		"the source's serial, elsewhere": {func(s *scene) { s.Source = &model.Location{Node: "c", Serial: "a1"} }, "4 not the drive of the source"},
		"a selected drive": {func(s *scene) {
			s.b.candidates[1].Store.(*Drive).Claim.Labels = map[string]string{"tier": "fast"}
			s.class(func(c *ClassSpec) { c.DriveSelector = "tier=fast" })
		}, "b2"},
		"no selected drive":             {func(s *scene) { s.class(func(c *ClassSpec) { c.DriveSelector = "tier" }) }, "4 not matching drive-selector"},
		"claims for another layout":     {func(s *scene) { s.drives(func(d *Drive) { d.Claim.Spec.Layout = v1alpha1.LayoutLVM }) }, "4 claimed for another layout"},
		"its layout before blank ones":  {blank, "b2"},
		"a blank one before a busy one": {func(s *scene) { blank(s); s.b.candidates[1].Busy = true }, "a1"},
		"a busy one before the last blank ones": {func(s *scene) {
			blank(s)
			s.a.candidates[1].Refusal, s.b.candidates[1].Busy = eligibility.DriveUnclaimed, true
		}, "b2"},
		"a last blank one if no other can": {func(s *scene) { s.a.candidates[0].Blank, s.Size = true, 9*unit }, "a1"},
	})
}

func TestRulesOfPools(t *testing.T) {
	run(t, v1alpha1.KindVolume, map[string]testCase{
		"its drives are broken": {func(s *scene) { s.a.DriveRefusal = eligibility.InventoryIncomplete }, "a1"},
		"degraded":              {func(s *scene) { s.a.candidates[0].Degraded = true }, "a2"},
		"degraded beside a cordoned node": {func(s *scene) {
			s.a.candidates[0].Degraded, s.a.candidates[1].Degraded, s.b.Unschedulable = true, true, true
		}, "b1"},
		"only a degraded one has space": {func(s *scene) { s.a.candidates[0].Degraded, s.Size = true, 9*unit }, "a1"},
		"a little ahead":                {func(s *scene) { s.a.Sampled = now.Add(30 * time.Second) }, "a1"},
		"from the future":               {func(s *scene) { s.all(func(n *Node) { n.Sampled = now.Add(31 * time.Second) }) }, "4 storage node's clock ahead"},
		"another name":                  {func(s *scene) { s.class(func(c *ClassSpec) { c.Pool = "other" }) }, "4 pool of another name"},
		"no more reservations":          {func(s *scene) { s.a.candidates[0].Store.(*Pool).Full, s.Size = true, 9*unit }, "3 insufficient space, 1 too many new volumes"},
	})
}

func TestPoolsAreNoDrives(t *testing.T) {
	r, nodes := aRequest(t, partitions), []*Node{withPools(aNode("a", 9))}
	if got := Message(r, Explain(r, nodes)); Decide(r, nodes) != nil || got != "0/0 drives can hold 8Mi: no drive is known" {
		t.Errorf("message %q", got)
	}
}

func BenchmarkDecide(b *testing.B) {
	var nodes []*Node
	for n := range int64(1000) {
		free := make([]int64, 24)
		for d := range free {
			free[d] = n*24 + int64(d) // each node beats all before it
		}
		nodes = append(nodes, aNode(fmt.Sprint(n, "-"), free...))
	}
	r := aRequest(b, partitions)
	b.Run("decide", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			Decide(r, nodes)
		}
	})
	r.Size = 1 << 50
	b.Run("explain", func(b *testing.B) {
		for b.Loop() {
			Message(r, Explain(r, nodes))
		}
	})
}

func domains(names ...v1alpha1.DomainName) []v1alpha1.DomainName { return names }
