package mirror

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/initiator"
)

var seeds = flag.Int("seeds", 40, "how many random schedules the model runs")

var volumeHandle = handle.Handle{Kind: handle.VolumeMirror, Name: "pvc-1", UID: "00000000-0000-4000-8000-000000000001"}

// sabotage takes a rule out, by lying to the code under test.
type sabotage int

const (
	noSabotage sabotage = iota
	// staleNotRecorded: the API server drops a write that gives a replica up.
	staleNotRecorded
	// staleHidden: a new holder is told that every replica is current.
	staleHidden
	// notFenced: a former holder keeps its connections.
	notFenced
	// lostCacheHidden: every replica seems to have kept its write cache.
	lostCacheHidden
	// crashHidden: the last holder seems to have stopped in order.
	crashHidden
)

// model runs the real Mirrors between a pod, a kernel, an API server and a manager that are simulated.
type model struct {
	*kernel
	t        *testing.T
	dir      string
	sabotage sabotage
	mirrors  *Mirrors
	object   *v1alpha1.VolumeMirror
	serial   int

	// apiDown fails requests. lateAnswer fails the next write, which lands at a later step.
	apiDown, lateAnswer bool
	late                *v1alpha1.VolumeMirror
	// effectsLeft, if positive, is how many more effects the program has before it is killed.
	effectsLeft atomic.Int64

	// acknowledged and flushed are what the pod was told. pending is its request that waits.
	acknowledged, flushed content
	pending               *request
	// unknown are regions whose write was in flight when the holder crashed.
	unknown [regions]bool
	// wasFull: the pod has got an error from a full replica. The kernel fails further writes until a repair gives it a new table.
	wasFull bool
	// former is the last holder that lost the volume while it was alive.
	former  *formerHolder
	history []string
}

var errKilled = errors.New("killed")

func newModel(t *testing.T, replicas, minCurrent int32, s sabotage) *model {
	m := &model{t: t, dir: t.TempDir(), sabotage: s, object: &v1alpha1.VolumeMirror{
		Spec: v1alpha1.VolumeMirrorSpec{Replicas: replicas, MinCurrentReplicas: minCurrent}, Status: v1alpha1.VolumeMirrorStatus{Size: regions * chunkSize},
	}}
	all := map[string]*replica{}
	for i := range replicas {
		name := string('a' + i)
		all[name] = &replica{name: name, cache: "0"}
		m.object.Status.Replicas = append(m.object.Status.Replicas, v1alpha1.Replica{Name: name, UID: types.UID(name), Node: name, State: v1alpha1.ReplicaCurrent})
	}
	m.boot(all)
	return m
}

// boot gives the volume a new holder with an empty kernel.
func (m *model) boot(replicas map[string]*replica) {
	m.kernel = &kernel{replicas: replicas, failed: map[string]*[devmapper.MaxLegs]bool{}, effect: func() error {
		if left := m.effectsLeft.Load(); left < 0 || left > 0 && m.effectsLeft.Add(-1) == 0 {
			m.effectsLeft.Store(-1)
			return errKilled
		}
		return nil
	}}
	m.Fault = func(string) error { return m.effect() }
	m.InUse = func(blockdev.Number) bool { return false }
	m.object.SetHolder(&v1alpha1.MirrorHolder{NodeID: "node", ID: m.next(), Published: true}, time.Now())
	m.manage()
	m.restart()
}

func (m *model) restart() {
	var err error
	m.effectsLeft.Store(0)
	m.mirrors, err = New(Options{NodeID: "node", Dir: m.dir, Objects: m, Links: links{m.kernel}, Mapper: m.kernel, Disks: m.kernel, Patience: time.Minute})
	if err != nil {
		m.t.Fatal(err)
	}
}

func (m *model) next() string {
	m.serial++
	return strconv.Itoa(m.serial)
}

func (m *model) Get(context.Context, handle.Handle) (*v1alpha1.VolumeMirror, error) {
	if m.apiDown {
		return nil, errIO
	}
	o := m.object.DeepCopy()
	if s := m.state(); m.sabotage == crashHidden && !s.open() {
		o.Status.Open = false
	} else if m.sabotage == staleHidden && !s.open() {
		for _, r := range o.Status.In(v1alpha1.ReplicaStale) {
			r.State = v1alpha1.ReplicaCurrent
		}
	}
	return o, nil
}

func (m *model) Update(_ context.Context, o *v1alpha1.VolumeMirror) error {
	switch err := m.effect(); {
	case err != nil || m.apiDown:
		return errIO
	case m.lateAnswer:
		m.late, m.lateAnswer = o.DeepCopy(), false
		return errIO
	case m.sabotage == staleNotRecorded && m.object.Status.Open && len(o.Status.In(v1alpha1.ReplicaCurrent)) < len(m.object.Status.In(v1alpha1.ReplicaCurrent)):
		return nil
	}
	return m.store(o)
}

func (m *model) store(o *v1alpha1.VolumeMirror) error {
	if o.ResourceVersion != m.object.ResourceVersion {
		return apierrors.NewConflict(schema.GroupResource{}, o.Name, errIO)
	}
	o.ResourceVersion = m.next()
	m.object = o.DeepCopy()
	return nil
}

func (m *model) Leg(_ context.Context, _ *v1alpha1.VolumeMirror, r *v1alpha1.Replica) (Leg, error) {
	leg := Leg{Name: r.Name, UID: string(r.UID), Node: r.Node, AttachmentID: r.AttachmentID, WriteCache: m.replicas[r.Name].admittedWith}
	if m.sabotage == lostCacheHidden {
		leg.WriteCache = ""
	}
	return leg, nil
}

// Holes takes a region that was never written for one.
func (m *model) Holes(_ context.Context, leg Leg) (found []v1alpha1.ByteRange, _ error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for region, value := range m.replicas[leg.Name].data {
		if value == 0 {
			found = append(found, v1alpha1.ByteRange{Offset: int64(region) * chunkSize, Length: chunkSize})
		}
	}
	return found, nil
}

func (m *model) Held() map[handle.Handle]*v1alpha1.VolumeMirror {
	return map[handle.Handle]*v1alpha1.VolumeMirror{volumeHandle: m.object}
}

// manage does what distort-manager and the agents do: new attachments, and the start of a rebuild.
func (m *model) manage() {
	o := m.object.DeepCopy()
	for i := range o.Status.Replicas {
		r := &o.Status.Replicas[i]
		if stored := m.replicas[r.Name]; r.AttachmentID == "" && !stored.silent {
			r.AttachmentID, r.Granted = m.next(), true
			stored.admitted, stored.admittedWith = r.AttachmentID, stored.cache
		}
		if r.State == v1alpha1.ReplicaStale && r.Granted && !m.replicas[r.Name].cut && o.Status.Open && len(o.Status.In(v1alpha1.ReplicaSyncing)) == 0 {
			r.Set(v1alpha1.ReplicaSyncing, "", time.Now())
		}
	}
	if !slices.Equal(o.Status.Replicas, m.object.Status.Replicas) {
		_ = m.store(o)
	}
}

func (m *model) state() *state { return m.mirrors.stateOf(volumeHandle) }

// plugin is one call of kubelet or of the monitor. Failures are what the model is about, so only the data counts.
func (m *model) plugin() {
	if view, _ := m.mirrors.Observe(volumeHandle); view.Top.Name == "" {
		_ = m.mirrors.Up(m.t.Context(), volumeHandle, m.object.Status.Holder.ID, initiator.Params{})
	} else if _, err := m.mirrors.Repair(m.t.Context(), volumeHandle); err == nil && !slices.ContainsFunc(m.current(), func(r *replica) bool { return r.cut }) {
		m.wasFull = false
	}
	if v := m.mirrors.volumes[volumeHandle]; v != nil && v.job.Load() != nil {
		<-v.job.Load().done
	}
	if m.effectsLeft.Load() < 0 {
		m.restart()
	}
}

// pod tries its request again, and checks what it can read.
func (m *model) pod() error {
	view, _ := m.mirrors.Observe(volumeHandle)
	if view.Top.Name == "" {
		return nil
	}
	for region := range regions {
		var got uint64
		switch inFlight := m.pending != nil && m.pending.region == region; {
		case inFlight, m.submit(view.Top.Number, request{region: region, read: &got}) != done:
		case m.unknown[region] && got >= m.flushed[region]:
			m.acknowledged[region], m.unknown[region] = got, false
		case got != m.acknowledged[region]:
			return fmt.Errorf("region %d reads %d after write %d", region, got, m.acknowledged[region])
		}
	}
	if m.pending == nil {
		return nil
	}
	switch r := *m.pending; m.submit(view.Top.Number, r) {
	case waits:
		return nil
	case failed:
		if m.wasFull = m.wasFull || slices.ContainsFunc(m.current(), func(r *replica) bool { return r.full }); !m.wasFull {
			return errors.New("the pod got an error")
		}
		m.unknown[r.region] = true
	case done:
		if r.region < 0 {
			for region, unknown := range m.unknown {
				if !unknown {
					m.flushed[region] = m.acknowledged[region]
				}
			}
			break
		}
		m.acknowledged[r.region], m.unknown[r.region] = r.value, false
		count := 0
		for _, stored := range m.replicas {
			if stored.data[r.region] == r.value {
				count++
			}
		}
		if count < int(m.object.Spec.MinCurrentReplicas) {
			return fmt.Errorf("write %d was acknowledged by %d replicas", r.value, count)
		}
	}
	m.pending = nil
	return nil
}

func (m *model) current() (all []*replica) {
	for _, r := range m.object.Status.In(v1alpha1.ReplicaCurrent) {
		all = append(all, m.replicas[r.Name])
	}
	return all
}

// checkCurrent demands that current replicas have every write of the holder, and none of a former one.
func (m *model) checkCurrent() error {
	if len(m.current()) == 0 {
		return errors.New("no replica is current")
	}
	if m.former != nil && m.former.acknowledged {
		return errors.New("a write of the former holder was acknowledged")
	}
	for _, r := range m.current() {
		for region := range regions {
			settled := !m.unknown[region] && (m.pending == nil || m.pending.region != region) && !r.lostCache()
			if r.data[region] == formerValue || r.durable[region] < m.flushed[region] || settled && r.data[region] != m.acknowledged[region] {
				return fmt.Errorf("replica %s is current with %v (durable: %v); acknowledged is %v, and flushed %v", r.name, r.data, r.durable, m.acknowledged, m.flushed)
			}
		}
	}
	return nil
}

// step does one thing at random, and names it.
func (m *model) step(random *rand.Rand) string {
	r := m.replicas[m.object.Status.Replicas[random.IntN(len(m.replicas))].Name]
	othersWell := slices.ContainsFunc(m.current(), func(other *replica) bool { return other != r && !other.lostCache() && !other.full })
	switch kind := random.IntN(44); {
	case kind < 9 && m.pending == nil:
		m.serial++
		m.pending = &request{region: random.IntN(regions+1) - 1, value: uint64(m.serial)}
		return fmt.Sprintf("request %+v", *m.pending)
	case kind < 13:
		m.manage()
		return "manage"
	case kind < 17:
		m.recoverRegion()
		return "recover"
	case kind < 19:
		r.cut = true
		return "cut " + r.name
	case kind < 23:
		r.cut, r.full, r.silent, m.apiDown = false, false, false, false
		return "heal " + r.name
	case kind == 23 && othersWell && !slices.ContainsFunc(m.current(), func(other *replica) bool { return other.cut }):
		r.data, r.cache = r.durable, m.next()
		return "power loss of " + r.name
	case kind == 24 && othersWell:
		r.full = true
		return "fill " + r.name
	case kind == 25:
		m.apiDown, m.lateAnswer = random.IntN(2) == 0, true
		return "API trouble"
	case kind == 26 && m.late != nil:
		_ = m.store(m.late)
		return "a late write arrives"
	case kind == 27:
		m.effectsLeft.Store(1 + random.Int64N(20))
		return fmt.Sprint("kill after effect ", m.effectsLeft.Load())
	case kind == 28 && slices.ContainsFunc(m.current(), func(r *replica) bool { return !r.silent && !r.full }):
		if random.IntN(2) == 0 {
			m.keepFormer()
			m.takeOver()
			return "the holder is replaced while it lives"
		}
		m.takeOver()
		return "the holder crashes"
	case kind == 29:
		r.silent = true
		return "silence " + r.name
	case kind == 30 && m.former != nil:
		_, _ = m.former.mirrors.Repair(m.t.Context(), volumeHandle)
		return "the former holder's plugin"
	case (kind == 31 || kind == 32) && m.former != nil:
		m.former.write(random.IntN(regions))
		return "the former holder's pod writes"
	}
	m.plugin()
	return "plugin"
}

// heal ends all faults, and lets everybody work until the replicas are current.
func (m *model) heal() error {
	m.apiDown, m.lateAnswer = false, false
	m.restart()
	for _, r := range m.replicas {
		r.cut, r.full, r.silent = false, false, false
	}
	for range 60 {
		m.manage()
		m.plugin()
		m.recoverRegion()
		if err := errors.Join(m.pod(), m.checkCurrent()); err != nil {
			return err
		}
		if s := m.state(); s.open() && s.Complete && m.pending == nil && len(s.Dropped) == 0 && len(m.current()) == len(m.replicas) {
			if all, _ := m.List(s.Top + "."); len(all) > 0 {
				return fmt.Errorf("devices are left: %+v", all)
			}
			return nil
		}
	}
	return fmt.Errorf("it does not heal: %+v, %+v", m.object.Status.Replicas, m.state())
}

func explore(t *testing.T, seed uint64, s sabotage) error {
	random := rand.New(rand.NewPCG(seed, 0))
	replicas := 2 + random.Int32N(2)
	m := newModel(t, replicas, 1+random.Int32N(3)/2, s)
	var err error
	for i := 0; err == nil && i < 200; i++ {
		m.history = append(m.history, m.step(random))
		err = errors.Join(m.pod(), m.checkCurrent())
	}
	if err == nil {
		err = m.heal()
	}
	if err != nil {
		return fmt.Errorf("seed %d, %d replicas of which %d must be current: %w, after: %s", seed, replicas, m.object.Spec.MinCurrentReplicas, err, strings.Join(m.history, "; "))
	}
	return nil
}

func TestModelKeepsEveryWrite(t *testing.T) {
	for seed := range uint64(*seeds) {
		if err := explore(t, seed, noSabotage); err != nil {
			t.Error(err)
		}
	}
}

// Writes need two replicas, and the only current one has been full.
func TestModelRebuildsFromAReplicaThatHasFailedAWrite(t *testing.T) {
	m := newModel(t, 2, 2, noSabotage)
	m.plugin()
	m.replicas["a"].full, m.replicas["b"].full, m.pending = true, true, &request{region: 1, value: 100}
	err := m.pod()
	if m.plugin(); err != nil || len(m.current()) != 1 {
		t.Fatalf("%d replicas are current, %v", len(m.current()), err)
	}
	if err := m.heal(); err != nil {
		t.Error(err)
	}
}

func TestModelNoticesAMissingRule(t *testing.T) {
	for name, s := range map[string]sabotage{
		"rule 1: stale is not recorded":         staleNotRecorded,
		"rule 2: a stale replica is used":       staleHidden,
		"rule 3: a former holder is not fenced": notFenced,
		"rule 4: a lost cache is trusted":       lostCacheHidden,
		"rule 4: a crash is ignored":            crashHidden,
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(1000) {
				if err := explore(t, seed, s); err != nil && strings.Contains(err.Error(), "is current with") {
					t.Log(strings.Split(err.Error(), ", after: ")[0])
					return
				}
			}
			t.Error("no violation was found")
		})
	}
}
