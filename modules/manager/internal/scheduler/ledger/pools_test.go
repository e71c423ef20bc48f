package ledger

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	poolA = v1alpha1.PoolGUID("1001")
	poolB = v1alpha1.PoolGUID("1002")
	gib   = int64(1) << 30
)

// anOwner declares pools of these sizes in the node of that name.
func anOwner(name string, generation int64, free map[v1alpha1.PoolGUID]int64) *v1alpha1.StorageNode {
	ready := conditions(v1alpha1.ConditionReady)
	ready[0].ObservedGeneration = 1
	o := &v1alpha1.StorageNode{
		ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID("owner " + name), Generation: 1, ResourceVersion: "1"},
		Spec:       v1alpha1.StorageNodeSpec{NetworkDomain: "default"},
		Status:     v1alpha1.StorageNodeStatus{Conditions: ready},
	}
	for _, guid := range []v1alpha1.PoolGUID{poolA, poolB} {
		if bytes, has := free[guid]; has {
			o.Spec.AuthoritativePoolGUIDs = append(o.Spec.AuthoritativePoolGUIDs, guid)
			o.Status.Pools = append(o.Status.Pools, v1alpha1.PoolStatus{GUID: guid, FreeBytes: bytes, SampleGeneration: generation, Ready: true})
		}
	}
	return o
}

func aVolume(name string, size int64) *v1alpha1.Volume {
	return &v1alpha1.Volume{
		ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(name), ResourceVersion: "1"},
		Spec: v1alpha1.VolumeSpec{
			Type: v1alpha1.VolumeBlock, Capacity: size, Transport: v1alpha1.ProtocolNVMeTCP, Provenance: v1alpha1.ProvenanceDynamic,
		},
	}
}

func TestSharePendsUntilASampleContainsIt(t *testing.T) {
	full := zvolSize(gib, 0)
	for name, c := range map[string]struct {
		change     func(*v1alpha1.Volume)
		generation int64
		want       int64
	}{
		"not made":                 {func(*v1alpha1.Volume) {}, 9, full},
		"made and not accounted":   {func(v *v1alpha1.Volume) { v.Status.ActualCapacity = gib }, 9, full},
		"accounted, no sample yet": {func(v *v1alpha1.Volume) { v.Status.ActualCapacity, v.Status.AccountedGeneration = gib, 9 }, 8, full},
		"in the sample":            {func(v *v1alpha1.Volume) { v.Status.ActualCapacity, v.Status.AccountedGeneration = gib, 9 }, 9, 0},
		"in a later sample":        {func(v *v1alpha1.Volume) { v.Status.ActualCapacity, v.Status.AccountedGeneration = gib, 9 }, 12, 0},
		"asked to grow": {func(v *v1alpha1.Volume) {
			v.Spec.Capacity, v.Status.ActualCapacity, v.Status.AccountedGeneration = 2*gib, gib, 9
		}, 9, zvolSize(2*gib, 0) - full},
		"grown": {func(v *v1alpha1.Volume) {
			v.Spec.Capacity, v.Status.ActualCapacity, v.Status.AccountedGeneration = 2*gib, 2*gib, 9
		}, 9, 0},
		"growth that was withdrawn":   {func(v *v1alpha1.Volume) { v.Status.ActualCapacity, v.Status.AccountedGeneration = 2*gib, 9 }, 9, 0},
		"destroyed, still to be seen": {func(v *v1alpha1.Volume) { v.Status.State = v1alpha1.VolumeDestroyed }, 9, 0},
	} {
		v := aVolume("v", gib)
		v.Spec.PoolGUID = poolA
		c.change(v)
		if got := (poolBook{anOwner("n1", c.generation, map[v1alpha1.PoolGUID]int64{poolA: gib})}).charge(holdOf(v)); got != c.want {
			t.Errorf("%s: %d bytes are pending, want %d", name, got, c.want)
		}
	}
}

// poolLedger is a Ledger with a ready node n1 that owns pools of these sizes.
func poolLedger(free map[v1alpha1.PoolGUID]int64) *Ledger {
	l := newLedger(fixed)
	l.nodeSeen(aNode("n1"))
	l.leaseSeen(aLease("n1", now))
	l.accountSeen(anOwner("n1", 1, free))
	return l
}

// reservePools writes the plan of n1, as package capacity does.
func reservePools(t *testing.T, l *Ledger) *v1alpha1.StorageNode {
	t.Helper()
	plan, known := poolPlanOf(l)
	if !known {
		t.Fatal("no plan for n1")
	}
	o := plan.Owner.DeepCopy()
	version, _ := strconv.Atoi(o.ResourceVersion)
	o.ResourceVersion, o.Status.Reservations = strconv.Itoa(version+1), plan.Reservations
	l.Wrote(o)
	return o
}

func TestVolumeIsReservedThenPlacedThenPartOfTheSample(t *testing.T) {
	l := poolLedger(map[v1alpha1.PoolGUID]int64{poolA: 3 * gib})
	v, other := aVolume("v1", 2*gib), aVolume("v2", 2*gib)
	if attempt := l.Place(v, nil); attempt.Placement != nil || attempt.Refusal != "" {
		t.Fatalf("before the reservation: %+v", attempt)
	}
	if attempt := l.Place(other, nil); attempt.Refusal == "" {
		t.Fatalf("the rest is too small for another one: %+v", attempt)
	}
	reservePools(t, l)
	attempt := l.Place(v, nil)
	if diff := cmp.Diff(&Placement{Location: model.Location{Node: "n1", Pool: poolA}, Domain: "default"}, attempt.Placement); diff != "" {
		t.Fatalf("placement (-want +got):\n%s", diff)
	}
	v.Spec.OwnerNode, v.Spec.PoolGUID, v.Spec.NetworkDomain = "n1", poolA, "default"
	l.volumeSeen(v)
	v = v.DeepCopy()
	v.Status.ActualCapacity, v.Status.AccountedGeneration = 2*gib, 2
	l.volumeSeen(v)
	if plan, _ := poolPlanOf(l); len(plan.Reservations) != 1 || plan.Due {
		t.Errorf("reservations before the sample: %+v", plan.Reservations)
	}
	sampled := reservePools(t, l).DeepCopy()
	sampled.ResourceVersion = "9"
	sampled.Status.Pools[0].SampleGeneration, sampled.Status.Pools[0].FreeBytes = 2, 3*gib-zvolSize(2*gib, 0)
	l.accountSeen(sampled)
	if plan, _ := poolPlanOf(l); len(plan.Reservations) != 0 || !plan.Due {
		t.Errorf("reservations after the sample: %+v", plan.Reservations)
	}
	if got := l.accounts[pools].candidates[0].Free(nil); got != 3*gib-zvolSize(2*gib, 0) {
		t.Errorf("%d bytes are free: something is subtracted twice, or not at all", got)
	}
}

func TestThinVolumesTakeTheirShareOfAnOvercommittedPool(t *testing.T) {
	for name, c := range map[string]struct {
		pool   *v1alpha1.PoolThinStatus
		thin   bool
		placed int
		reason eligibility.Reason
	}{
		"no overcommit":      {nil, true, 2, eligibility.NoSpace},
		"overcommit":         {&v1alpha1.PoolThinStatus{OvercommitRatio: 2.5}, true, 7, eligibility.NoSpace},
		"with a reservation": {&v1alpha1.PoolThinStatus{OvercommitRatio: 2.5}, false, 2, eligibility.NoSpace},
		"nearly full":        {&v1alpha1.PoolThinStatus{OvercommitRatio: 2.5, NearlyFull: true}, true, 0, eligibility.ThinPoolFull},
	} {
		l, owner := poolLedger(nil), anOwner("n1", 1, map[v1alpha1.PoolGUID]int64{poolA: 3 * gib})
		owner.ResourceVersion, owner.Status.Pools[0].Thin = "2", c.pool
		l.accountSeen(owner)
		for placed := 0; placed < 10; placed++ {
			v := aVolume(fmt.Sprint("v", placed), gib)
			v.Spec.Thin = c.thin
			l.Place(v, nil)
			var reserved int64
			for _, r := range reservePools(t, l).Status.Reservations {
				reserved += r.Size
			}
			if reserved > 3*gib {
				t.Errorf("%s: %d bytes are reserved of a pool with %d", name, reserved, 3*gib)
			}
			if attempt := l.Place(v, nil); attempt.Placement == nil || placed == c.placed {
				if placed != c.placed || !strings.HasSuffix(attempt.Refusal, string(c.reason)) {
					t.Errorf("%s: %+v after %d volumes, want %q after %d", name, attempt, placed, c.reason, c.placed)
				}
				break
			}
			v.Spec.OwnerNode, v.Spec.PoolGUID = "n1", poolA
			l.volumeSeen(v)
		}
	}
}

func TestAHigherOvercommitRatioWakesVolumesThatWait(t *testing.T) {
	l := poolLedger(map[v1alpha1.PoolGUID]int64{poolA: gib})
	wakes := func(version string, ratio float64) bool {
		told, owner := changes(l), anOwner("n1", 1, map[v1alpha1.PoolGUID]int64{poolA: gib})
		owner.ResourceVersion, owner.Status.Pools[0].Thin = version, &v1alpha1.PoolThinStatus{OvercommitRatio: ratio}
		l.accountSeen(owner)
		return told.Room
	}
	if up, down := wakes("2", 2), wakes("3", 1); !up || down {
		t.Errorf("more room after the ratio rose: %t, after it fell: %t", up, down)
	}
}

func TestPoolsComeAndGo(t *testing.T) {
	l := poolLedger(map[v1alpha1.PoolGUID]int64{poolA: 2 * gib})
	v, owner := aVolume("v", gib), anOwner("n1", 1, map[v1alpha1.PoolGUID]int64{poolA: 2 * gib, poolB: 9 * gib})
	declare := func(version string, cordoned ...v1alpha1.PoolGUID) {
		owner = owner.DeepCopy()
		owner.ResourceVersion, owner.Spec.CordonedPoolGUIDs = version, cordoned
		l.accountSeen(owner)
	}
	declare("2")
	if l.Place(v, nil); l.volumes["v"].location().Pool != poolB {
		t.Fatalf("decided for %v, want the added pool", l.volumes["v"].location())
	}
	declare("3", poolB)
	if l.Place(v, nil); l.volumes["v"].location().Pool != poolA {
		t.Fatalf("decided for %v, want the pool that is not cordoned", l.volumes["v"].location())
	}
	if got := l.Place(aVolume("w", gib), nil).Refusal; got != "0/2 pools can hold 1042Mi: 1 insufficient space, 1 pool cordoned" {
		t.Errorf("refusal %q", got)
	}
}

func TestPoolThatTwoNodesDeclareIsNotUsed(t *testing.T) {
	l := poolLedger(map[v1alpha1.PoolGUID]int64{poolA: 3 * gib})
	l.nodeSeen(aNode("n2"))
	l.leaseSeen(aLease("n2", now))
	l.accountSeen(anOwner("n2", 1, map[v1alpha1.PoolGUID]int64{poolA: 3 * gib}))
	if got := l.Place(aVolume("v", gib), nil).Refusal; got != "0/2 pools can hold 1042Mi: 2 pool declared by several storage nodes" {
		t.Errorf("refusal = %q", got)
	}
	l.accountGone(&v1alpha1.StorageNode{ObjectMeta: metav1.ObjectMeta{Name: "n2"}})
	if attempt := l.Place(aVolume("v", gib), nil); attempt.Refusal != "" {
		t.Errorf("after the other one is gone: %q", attempt.Refusal)
	}
}

func TestVolumesThatAPoolWithSpaceDoesNotTake(t *testing.T) {
	for name, change := range map[string]func(*v1alpha1.Volume){
		"dataset without nfsd": func(v *v1alpha1.Volume) { v.Spec.Transport = v1alpha1.ProtocolNFS },
		"another pool":         func(v *v1alpha1.Volume) { v.Spec.Pool = "other" },
		"import":               func(v *v1alpha1.Volume) { v.Spec.Provenance = v1alpha1.ProvenanceImported },
		"restore":              func(v *v1alpha1.Volume) { v.Spec.SourceSnapshot = &v1alpha1.SnapshotReference{Name: "s"} },
		"clone": func(v *v1alpha1.Volume) {
			v.Spec.SourceVolume = &v1alpha1.VolumeReference{Kind: v1alpha1.KindVolume, Name: "s"}
		},
	} {
		v := aVolume("v", gib)
		change(v)
		if attempt := poolLedger(map[v1alpha1.PoolGUID]int64{poolA: 9 * gib}).Place(v, nil); attempt.Refusal == "" {
			t.Errorf("%s: %+v", name, attempt)
		}
	}
}

// A volume that is made of another one, or of a snapshot, goes to its pool or nowhere.
func TestCopiesStayOnThePoolOfTheirSource(t *testing.T) {
	ledger := func() *Ledger {
		l := poolLedger(map[v1alpha1.PoolGUID]int64{poolA: 2 * gib, poolB: 9 * gib})
		source := aVolume("source", gib)
		source.Spec.OwnerNode, source.Spec.PoolGUID, source.Spec.NetworkDomain = "n1", poolA, "default"
		source.Status.ActualCapacity, source.Status.AccountedGeneration = gib, 1
		l.volumeSeen(source)
		return l
	}
	snapshot := &v1alpha1.Snapshot{ObjectMeta: metav1.ObjectMeta{Name: "s", UID: "s"}, Spec: v1alpha1.SnapshotSpec{NodeName: "n1"}}
	taken := snapshot.DeepCopy()
	taken.Status.PoolGUID = poolA
	restored := func(v *v1alpha1.Volume) { v.Spec.SourceSnapshot = &v1alpha1.SnapshotReference{Name: "s", UID: "s"} }
	copied := func(uid types.UID) func(*v1alpha1.Volume) {
		return func(v *v1alpha1.Volume) {
			v.Spec.SourceVolume = &v1alpha1.VolumeReference{Kind: v1alpha1.KindVolume, Name: "source", UID: uid}
		}
	}
	source := aVolume("source", gib).UID
	for name, c := range map[string]struct {
		change   func(*v1alpha1.Volume)
		size     int64
		snapshot *v1alpha1.Snapshot
		refusal  string
	}{
		"recreated, to the largest pool": {func(*v1alpha1.Volume) {}, gib, nil, ""},
		"restored":                       {restored, gib, taken, ""},
		"copied":                         {copied(source), gib, nil, ""},
		"restored, too large":            {restored, 3 * gib, taken, "0/2 pools can hold 3122Mi: 1 insufficient space, 1 not the pool of the source"},
		"of a snapshot that is not":      {restored, gib, nil, "there is no Snapshot s with UID s"},
		"of one that is not taken":       {restored, gib, snapshot, "the Snapshot s is not taken yet"},
		"of a volume of another life":    {copied("other"), gib, nil, "source Volume source with UID other is not placed"},
	} {
		l, v := ledger(), aVolume("v", c.size)
		c.change(v)
		if attempt := l.Place(v, c.snapshot); attempt.Refusal != c.refusal {
			t.Errorf("%s: refusal %q, want %q", name, attempt.Refusal, c.refusal)
			continue
		}
		if c.refusal != "" {
			continue
		}
		want := poolA
		if v.Spec.SourceSnapshot == nil && v.Spec.SourceVolume == nil {
			want = poolB
		}
		if got := l.volumes[v.UID].decided.at; got != (model.Location{Node: "n1", Pool: want}) {
			t.Errorf("%s: placed on %+v, want %s", name, got, want)
		}
	}
}

// market is an API server with one StorageNode, the agent of its node, and two
// managers whose watches lag. What happens next is chosen at random.
type market struct {
	t        *testing.T
	rand     *rand.Rand
	total    int64
	version  int
	owner    *v1alpha1.StorageNode
	volumes  map[string]*v1alpha1.Volume
	managers [2]*contender
	made     int // volumes so far

	// The agent: what it has made and not told, and a scan that is under way.
	used   map[string]int64
	begun  int64
	scan   *v1alpha1.PoolStatus
	scanAt string // resourceVersion that the scan began with
}

// contender is a manager without leader election.
type contender struct {
	ledger *Ledger
	cache  map[string]*v1alpha1.Volume
	events []func()
}

func newMarket(t *testing.T, seed uint64, total int64) *market {
	m := &market{
		t: t, rand: rand.New(rand.NewPCG(seed, 1)), total: total, version: 1, volumes: map[string]*v1alpha1.Volume{}, used: map[string]int64{},
		owner: anOwner("n1", 1, map[v1alpha1.PoolGUID]int64{poolA: total}), begun: 1,
	}
	for i := range m.managers {
		m.managers[i] = &contender{ledger: poolLedger(map[v1alpha1.PoolGUID]int64{poolA: total}), cache: map[string]*v1alpha1.Volume{}}
	}
	return m
}

func (m *market) next() string {
	m.version++
	return strconv.Itoa(m.version)
}

// tell sends an event to both managers.
func (m *market) tell(event func(*contender)) {
	for _, c := range m.managers {
		c.events = append(c.events, func() { event(c) })
	}
}

func (m *market) storeVolume(v *v1alpha1.Volume) {
	v.ResourceVersion = m.next()
	m.volumes[v.Name] = v
	seen := v.DeepCopy()
	m.tell(func(c *contender) { c.cache[seen.Name] = seen; c.ledger.volumeSeen(seen) })
}

func (m *market) storeOwner(o *v1alpha1.StorageNode) {
	o.ResourceVersion = m.next()
	m.owner = o
	seen := o.DeepCopy()
	m.tell(func(c *contender) { c.ledger.accountSeen(seen) })
}

func (m *market) removeVolume(v *v1alpha1.Volume) {
	delete(m.volumes, v.Name)
	m.tell(func(c *contender) { delete(c.cache, v.Name); c.ledger.volumeGone(v) })
}

// pick is a random one of the volumes that are so.
func (m *market) pick(volumes map[string]*v1alpha1.Volume, is func(*v1alpha1.Volume) bool) *v1alpha1.Volume {
	var names []string
	for name, v := range volumes {
		if is(v) {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	return volumes[names[m.rand.IntN(len(names))]]
}

func (m *market) create() {
	m.made++
	v := aVolume(fmt.Sprintf("v%d", m.made), int64(1+m.rand.IntN(4))*64*unit)
	m.storeVolume(v)
}

// place is a reconcile by a manager over a volume, as far as its cache shows it.
func (m *market) place(c *contender) {
	v := m.pick(c.cache, func(v *v1alpha1.Volume) bool { return v.Spec.OwnerNode == "" })
	if v == nil {
		return
	}
	attempt := c.ledger.Place(v, nil)
	now := m.volumes[v.Name]
	if attempt.Placement == nil || now == nil || now.ResourceVersion != v.ResourceVersion {
		return
	}
	placed := now.DeepCopy()
	attempt.Placement.Apply(placed)
	m.storeVolume(placed)
	c.ledger.Sent(v.UID, v.ResourceVersion)
}

// reserve is a reconcile by a manager over the reservations.
func (m *market) reserve(c *contender) {
	for _, r := range c.ledger.Unsettled(pools) {
		if v := m.volumes[r.Name]; v == nil || v.UID != r.UID {
			c.ledger.Gone(r.UID)
		}
	}
	plan, known := poolPlanOf(c.ledger)
	if !known || !plan.Due || plan.Owner.ResourceVersion != m.owner.ResourceVersion {
		return
	}
	o := m.owner.DeepCopy()
	o.Status.Reservations = plan.Reservations
	m.storeOwner(o)
	c.ledger.Wrote(o.DeepCopy())
}

func placedVolume(v *v1alpha1.Volume) bool { return v.Spec.OwnerNode != "" }

// agent makes, tells, samples, publishes or destroys.
func (m *market) agent() {
	switch m.rand.IntN(5) {
	case 0: // make a zvol
		if v := m.pick(m.volumes, func(v *v1alpha1.Volume) bool { _, made := m.used[v.Name]; return placedVolume(v) && !made }); v != nil {
			m.used[v.Name] = zvolSize(v.Spec.Capacity, 0)
		}
	case 1: // tell that it is there
		v := m.pick(m.volumes, func(v *v1alpha1.Volume) bool { _, made := m.used[v.Name]; return made && v.Status.ActualCapacity == 0 })
		if v != nil {
			told := v.DeepCopy()
			told.Status.ActualCapacity, told.Status.AccountedGeneration = v.Spec.Capacity, m.begun+1
			m.storeVolume(told)
		}
	case 2: // begin a scan
		m.begun++
		m.scan, m.scanAt = &v1alpha1.PoolStatus{GUID: poolA, FreeBytes: m.free(), SampleGeneration: m.begun, Ready: true}, m.owner.ResourceVersion
	case 3: // publish it
		if m.scan != nil && m.scanAt == m.owner.ResourceVersion {
			o := m.owner.DeepCopy()
			o.Status.Pools = []v1alpha1.PoolStatus{*m.scan}
			m.storeOwner(o)
		}
		m.scan = nil
	case 4: // destroy a zvol, and let its object go
		if v := m.pick(m.volumes, placedVolume); v != nil && m.rand.IntN(3) == 0 {
			delete(m.used, v.Name)
			m.removeVolume(v)
		}
	}
}

func (m *market) free() int64 {
	left := m.total
	for _, bytes := range m.used {
		left -= bytes
	}
	return left
}

// check fails when more is placed than there is.
func (m *market) check() {
	m.t.Helper()
	promised := int64(0)
	for _, v := range m.volumes {
		if placedVolume(v) {
			promised += zvolSize(v.Spec.Capacity, 0)
		}
	}
	if promised > m.total {
		m.t.Fatalf("%d bytes are promised of %d", promised, m.total)
	}
}

func TestTwoManagersNeverPromiseMoreOfAPoolThanThereIs(t *testing.T) {
	busy := 0
	for seed := range uint64(60) {
		m := newMarket(t, seed, 10*gib)
		for range 2500 {
			c := m.managers[m.rand.IntN(2)]
			switch m.rand.IntN(8) {
			case 0:
				if m.made < 60 {
					m.create()
				}
			case 1, 2, 3:
				if len(c.events) > 0 {
					c.events[0]()
					c.events = c.events[1:]
				}
			case 4:
				m.place(c)
			case 5:
				m.reserve(c)
			default:
				m.agent()
			}
			m.check()
		}
		if m.free() < 3*gib {
			busy++
		}
		m.settle()
	}
	if busy < 10 {
		t.Errorf("only %d of 60 pools were ever nearly full: the test proves little", busy)
	}
}

// settle lets everybody do what is left, and checks that nothing is lost: no volume
// waits that fits, and nothing is reserved that the sample contains.
func (m *market) settle() {
	m.t.Helper()
	for range 400 {
		for _, c := range m.managers {
			for len(c.events) > 0 {
				c.events[0]()
				c.events = c.events[1:]
			}
			for range 4 {
				m.place(c)
			}
			m.reserve(c)
		}
		for _, v := range m.volumes {
			if placedVolume(v) && v.Status.ActualCapacity == 0 {
				m.used[v.Name] = zvolSize(v.Spec.Capacity, 0)
				told := v.DeepCopy()
				told.Status.ActualCapacity, told.Status.AccountedGeneration = v.Spec.Capacity, m.begun+1
				m.storeVolume(told)
			}
		}
		m.begun++
		if sample := (v1alpha1.PoolStatus{GUID: poolA, FreeBytes: m.free(), SampleGeneration: m.begun, Ready: true}); m.rand.IntN(4) == 0 {
			o := m.owner.DeepCopy()
			o.Status.Pools = []v1alpha1.PoolStatus{sample}
			m.storeOwner(o)
		}
		m.check()
	}
	for _, v := range m.volumes {
		if !placedVolume(v) && zvolSize(v.Spec.Capacity, 0) <= m.free() {
			m.t.Fatalf("volume %s of %d bytes waits although %d are free", v.Name, v.Spec.Capacity, m.free())
		}
	}
	if n := len(m.owner.Status.Reservations); n > 0 {
		m.t.Fatalf("%d reservations are left that the sample contains", n)
	}
}
