package ledger

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/heartbeat"
)

// apiServer is a model of one: objects with versions, writes that compare and
// swap, and a log of events for each kind.
type apiServer struct {
	version         int
	counted         map[string]map[types.UID]bool // by device, what its last writer knew to be on it
	devices         map[string]*v1alpha1.NVMeDevice
	partitions      map[string]*v1alpha1.NVMePartition
	deviceEvents    []*v1alpha1.NVMeDevice
	partitionEvents []partitionEvent
}

type partitionEvent struct {
	partition *v1alpha1.NVMePartition
	gone      bool
}

func (s *apiServer) next() string { s.version++; return strconv.Itoa(s.version) }

func (s *apiServer) putDevice(d *v1alpha1.NVMeDevice) *v1alpha1.NVMeDevice {
	d = d.DeepCopy()
	d.ResourceVersion = s.next()
	s.devices[d.Name] = d
	s.deviceEvents = append(s.deviceEvents, d)
	return d
}

func (s *apiServer) putPartition(p *v1alpha1.NVMePartition) {
	p = p.DeepCopy()
	p.ResourceVersion = s.next()
	s.partitions[p.Name] = p
	s.partitionEvents = append(s.partitionEvents, partitionEvent{partition: p})
}

func (s *apiServer) dropPartition(p *v1alpha1.NVMePartition) {
	delete(s.partitions, p.Name)
	s.partitionEvents = append(s.partitionEvents, partitionEvent{p, true})
}

// on lists the partitions that are placed on a drive.
func (s *apiServer) on(d *v1alpha1.NVMeDevice) (there []v1alpha1.NVMePartition) {
	for _, p := range s.partitions {
		if p.Spec.ParentDeviceSerialNumber == d.Spec.SerialNumber {
			there = append(there, *p)
		}
	}
	return there
}

// process is a model of a manager: a Ledger that sees the events late, each kind
// at its own pace, two queues, and requests on their way.
type process struct {
	server            *apiServer
	ledger            *Ledger
	devices, seen     int // events of devices and partitions that were delivered
	cache             map[string]*v1alpha1.NVMePartition
	place, write      map[string]bool
	slowness          int // of its watch of partitions; 1 is as fast as the others
	requests          []request
	beingWritten      map[string]bool
	beingPlaced       map[string]bool
	reservationWrites int
}

type request struct {
	send   func()
	answer func()
}

func newProcess(s *apiServer) *process {
	m := &process{
		server: s, slowness: 1, cache: map[string]*v1alpha1.NVMePartition{}, place: map[string]bool{}, write: map[string]bool{},
		beingWritten: map[string]bool{}, beingPlaced: map[string]bool{},
		ledger: New(Options{Clock: fixed, Heartbeats: heartbeat.NewTracker(fixed), DefaultDomain: "default"}),
	}
	m.ledger.Subscribe(func(c Change) {
		for _, d := range slices.Concat(c.Reserve, c.Accounts) {
			m.write[d.Name] = true
		}
		keys := slices.Clone(c.Decide)
		if c.Room {
			keys = append(keys, m.ledger.Waiting()...)
		}
		for _, key := range keys {
			m.place[key.Name] = true
		}
	})
	for _, name := range slices.Sorted(maps.Keys(s.devices)) {
		d := s.devices[name]
		m.ledger.claimSeen(aClaim(name, d.Spec.NodeName))
		m.ledger.nodeSeen(aNode(d.Spec.NodeName))
		m.ledger.leaseSeen(aLease(d.Spec.NodeName, now))
		m.ledger.accountSeen(d)
	}
	m.devices, m.seen = len(s.deviceEvents), len(s.partitionEvents)
	for _, name := range slices.Sorted(maps.Keys(s.partitions)) {
		m.show(s.partitions[name])
	}
	return m
}

func (m *process) show(p *v1alpha1.NVMePartition) {
	m.cache[p.Name] = p
	m.ledger.volumeSeen(p)
	if p.Spec.NodeName == "" {
		m.place[p.Name] = true
	}
}

// deliver brings one event of each kind at most.
func (m *process) deliver(device, partition bool) (more bool) {
	if device && m.devices < len(m.server.deviceEvents) {
		m.ledger.accountSeen(m.server.deviceEvents[m.devices])
		m.devices++
		more = true
	}
	if partition && m.seen < len(m.server.partitionEvents) {
		e := m.server.partitionEvents[m.seen]
		m.seen++
		more = true
		if e.gone {
			delete(m.cache, e.partition.Name)
			m.ledger.volumeGone(e.partition)
		} else {
			m.show(e.partition)
		}
	}
	return more
}

// reconcilePartition is what the Reconciler of this package does.
func (m *process) reconcilePartition(name string) {
	delete(m.place, name)
	p := m.cache[name]
	if p == nil || p.Spec.NodeName != "" {
		return
	}
	attempt := m.ledger.Place(p, nil)
	if attempt.Placement == nil {
		return
	}
	m.beingPlaced[name] = true
	wrote := false
	m.requests = append(m.requests, request{
		send: func() {
			if now := m.server.partitions[name]; now != nil && now.ResourceVersion == p.ResourceVersion {
				m.server.putPartition(placed(p, attempt.Placement, ""))
				wrote = true
			}
		},
		answer: func() {
			delete(m.beingPlaced, name)
			if wrote {
				m.ledger.Sent(p.UID, p.ResourceVersion)
			}
		},
	})
}

// reconcileDevice is what package capacity does.
func (m *process) reconcileDevice(name string) {
	delete(m.write, name)
	for _, ref := range m.ledger.Unsettled(drive(name)) {
		cached, live := m.cache[ref.Name], m.server.partitions[ref.Name]
		if (cached == nil || cached.UID != ref.UID) && (live == nil || live.UID != ref.UID) {
			m.ledger.Gone(ref.UID)
		}
	}
	plan, known := planOf(m.ledger, name)
	if plan.Unconfirmed {
		there := m.server.on(plan.Device)
		m.beingWritten[name] = true
		m.requests = append(m.requests, request{send: func() {}, answer: func() {
			delete(m.beingWritten, name)
			if !m.ledger.Confirm(plan.Device, there) {
				m.write[name] = true
			}
		}})
	}
	if !known || !plan.Due {
		return
	}
	m.beingWritten[name] = true
	var answered *v1alpha1.NVMeDevice
	counted := map[types.UID]bool{}
	for _, h := range m.ledger.holds(m.ledger.accounts[drive(name)]) {
		counted[h.ref.UID] = true
	}
	m.requests = append(m.requests, request{
		send: func() {
			if m.server.devices[name].ResourceVersion == plan.Device.ResourceVersion {
				answered = m.server.putDevice(plan.Applied)
				m.reservationWrites++
				m.server.counted[name] = counted
			}
		},
		answer: func() {
			delete(m.beingWritten, name)
			if answered != nil {
				m.ledger.Wrote(answered)
			}
		},
	})
}

// step does one thing at random; false when there was nothing to do.
func (m *process) step(random *rand.Rand) bool {
	switch random.IntN(5) {
	case 0:
		return m.deliver(true, false)
	case 1:
		return m.deliver(false, random.IntN(m.slowness) == 0)
	case 2:
		for _, name := range slices.Sorted(maps.Keys(m.place)) {
			if !m.beingPlaced[name] {
				m.reconcilePartition(name)
				return true
			}
		}
	case 3:
		for _, name := range slices.Sorted(maps.Keys(m.write)) {
			if !m.beingWritten[name] {
				m.reconcileDevice(name)
				return true
			}
		}
	case 4:
		if len(m.requests) > 0 {
			i := random.IntN(len(m.requests))
			r := m.requests[i]
			m.requests = slices.Delete(m.requests, i, i+1)
			r.send()
			r.answer()
			return true
		}
	}
	return false
}

func (m *process) idle() bool {
	return m.devices == len(m.server.deviceEvents) && m.seen == len(m.server.partitionEvents) &&
		len(m.place) == 0 && len(m.write) == 0 && len(m.requests) == 0
}

// TestManagersNeverOvercommit lets two managers without leader election work on
// the same drives, in every order of events and requests that a seed gives. They
// die between any two steps, with requests on their way that arrive long after.
func TestManagersNeverOvercommit(t *testing.T) {
	sizes := map[string]int64{"d1": 20 * unit, "d2": 31 * unit, "d3": 7 * unit}
	deaths, late, writes, created := 0, 0, 0, 0
	for seed := range uint64(40) {
		random := rand.New(rand.NewPCG(seed, 3))
		s := &apiServer{devices: map[string]*v1alpha1.NVMeDevice{}, partitions: map[string]*v1alpha1.NVMePartition{}, counted: map[string]map[types.UID]bool{}}
		for i, name := range slices.Sorted(maps.Keys(sizes)) {
			s.putDevice(aDevice(name, fmt.Sprintf("n%d", i+1), sizes[name]))
		}
		managers := []*process{newProcess(s), newProcess(s)}
		var zombies []request // of managers that died
		check := func() {
			used := map[string]int64{}
			for _, p := range s.partitions {
				used[p.Spec.ParentDeviceSerialNumber] += p.Spec.Size
				if drive, on := strings.CutPrefix(p.Spec.ParentDeviceSerialNumber, "serial-"); on && !s.counted[drive][p.UID] {
					t.Fatalf("seed %d: drive %s was written without regard to %s", seed, drive, p.Name)
				}
			}
			for name, size := range sizes {
				if used["serial-"+name] > size {
					t.Fatalf("seed %d: drive %s holds %d units of %d", seed, name, used["serial-"+name]/unit, size/unit)
				}
			}
		}
		made := 0
		for step := 0; step < 2000; step++ {
			switch n := random.IntN(100); {
			case n < 4 && made < 60:
				p := aPartition(fmt.Sprintf("p%d", made), (1+random.Int64N(4))*unit)
				made++
				s.putPartition(p)
			case n < 6 && len(s.partitions) > 0: // one is deleted, placed or not
				names := slices.Sorted(maps.Keys(s.partitions))
				s.dropPartition(s.partitions[names[random.IntN(len(names))]])
			case n < 7 && len(s.devices) > 0: // the agent writes to a drive
				s.putDevice(s.devices[fmt.Sprintf("d%d", 1+random.IntN(3))])
			case n < 8:
				i := random.IntN(2)
				writes += managers[i].reservationWrites
				zombies = append(zombies, managers[i].requests...)
				managers[i] = newProcess(s)
				managers[i].slowness = 1 + 9*random.IntN(2)
				deaths++
			case n < 10 && len(zombies) > 0:
				zombies[0].send()
				zombies = zombies[1:]
				late++
			default:
				managers[random.IntN(2)].step(random)
			}
			check()
		}
		created += made
		for idle := false; !idle; idle = managers[0].idle() && managers[1].idle() {
			for len(zombies) > 0 {
				zombies[0].send()
				zombies = zombies[1:]
			}
			managers[random.IntN(2)].step(random)
			check()
		}
		writes += managers[0].reservationWrites + managers[1].reservationWrites
		settled(t, seed, s)
	}
	t.Logf("%d partitions, %d deaths, %d late requests, %d writes of reservations", created, deaths, late, writes)
	if deaths == 0 || late == 0 {
		t.Error("no manager died with requests on their way")
	}
}

// settled checks that the drives account for exactly the partitions that are
// placed on them, and that none waits that would fit.
func settled(t *testing.T, seed uint64, s *apiServer) {
	t.Helper()
	fresh := newProcess(s)
	for name, d := range s.devices {
		var want summary
		left, there := d.Spec.TotalCapacity, s.on(d)
		for _, p := range there {
			if left -= p.Spec.Size; !slices.Contains(d.Status.Reservations, aReservation(p.Name, p.Spec.Size)) {
				want.add(p.UID)
			}
		}
		if d.Status.Tally != want.sum() || int(want.count)+len(d.Status.Reservations) != len(there) || *d.Status.FreeCapacity != left {
			t.Fatalf("seed %d: drive %s says %+v, want %d partitions and %d bytes free", seed, name, d.Status, len(there), left)
		}
	}
	for _, p := range s.partitions {
		if p.Spec.NodeName == "" {
			if attempt := fresh.ledger.Place(p, nil); attempt.Refusal == "" {
				t.Fatalf("seed %d: partition %s waits although there is space: %+v", seed, p.Name, attempt)
			}
		}
	}
}
