package mirror

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
	"github.com/distort-io/distort/modules/csi/internal/telemetry"
)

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
	// flushHidden: a mirror shows no events.
	flushHidden
	// notDrained: a suspend does not wait for I/O.
	notDrained
	// busyHidden: no area seems to have a request in flight.
	busyHidden
	// lostCountsHidden: the counters of the gate seem to have every write.
	lostCountsHidden
)

// model runs the real Mirrors between a pod, a kernel, an API server and a manager that are simulated. The test has
// its lock, except while it lets time pass.
type model struct {
	t          *testing.T
	mu         sync.Mutex
	progressed sync.Cond
	sabotage   sabotage
	replicas   map[string]*replica
	object     *v1alpha1.VolumeMirror
	serial     int
	plugin     *process
	processes  []*process
	// former is the last holder that lost the volume while it was alive.
	former *process
	// class has the timeouts with which the volume is staged.
	class initiator.Params
	// tracer is that of the next plugin.
	tracer *telemetry.Tracer

	// apiDown fails requests. lateAnswer fails the next write, which lands at a later step.
	apiDown, lateAnswer bool
	late                *v1alpha1.VolumeMirror

	// hadBadBlock is true once a drive has had one. Nothing else in the random schedules is damage that a comparison may report.
	hadBadBlock bool

	pod
	violation error
	history   []string
}

// pod has at most one request for each region, and one flush.
type pod struct {
	// acknowledged and flushed are what it was told. flushing is what its flush in flight covers.
	acknowledged, flushed content
	flushing              *content
	pending               [regions]*bio
	// unknown are regions whose write has failed, or was in flight when the holder crashed.
	unknown [regions]bool
	failed  int
	// front is its device from a handover on, and nil before. toldOfLoss: the takeover was refused with ErrLostWrites.
	front      *device
	toldOfLoss bool
}

// simulate returns the first violation.
func simulate(t *testing.T, replicas, minCurrent int32, s sabotage, run func(*model)) (err error) {
	synctest.Test(t, func(t *testing.T) {
		m := &model{t: t, sabotage: s, replicas: map[string]*replica{}, object: &v1alpha1.VolumeMirror{
			Spec: v1alpha1.VolumeMirrorSpec{Replicas: replicas, MinCurrentReplicas: minCurrent}, Status: v1alpha1.VolumeMirrorStatus{Size: regions * record.ChunkSize},
		}}
		for i := range replicas {
			name := string('a' + i)
			m.replicas[name] = &replica{name: name, sectorSize: 512, cache: "0"}
			m.object.Status.Replicas = append(m.object.Status.Replicas, v1alpha1.Replica{Name: name, UID: types.UID(name), Node: name, State: v1alpha1.ReplicaCurrent})
		}
		m.progressed.L = &m.mu
		m.mu.Lock()
		defer func() {
			err = m.violation
			for _, p := range m.processes {
				p.kill()
			}
			m.pass(time.Hour)
		}()
		m.boot(true)
		run(m)
	})
	return err
}

func (m *model) must(err error) {
	if err != nil {
		m.t.Fatal(err)
	}
}

func (m *model) violate(format string, args ...any) error {
	const shown = 100
	m.violation = cmp.Or(m.violation, fmt.Errorf(format+", after: %s", append(args, strings.Join(m.history[max(0, len(m.history)-shown):], "; "))...))
	return m.violation
}

// boot gives the volume a new holder with an empty kernel.
func (m *model) boot(published bool) { m.bootWith(&kernel{}, published) }

func (m *model) bootWith(k *kernel, published bool) {
	m.object.SetHolder(&v1alpha1.MirrorHolder{NodeID: "node", ID: m.next(), Published: published}, time.Now())
	m.manage()
	m.start(k)
}

func (m *model) next() string {
	m.serial++
	return strconv.Itoa(m.serial)
}

func (m *model) store() record.Store { return m.plugin.mirrors.node.Store }

func (m *model) state() *record.State { return m.plugin.mirrors.node.volumes.stateOf(volumeHandle) }

// pass lets everybody work for some time.
func (m *model) pass(d time.Duration) {
	m.plugin.kernel.retry()
	m.progressed.Broadcast()
	m.mu.Unlock()
	<-time.After(d)
	synctest.Wait()
	m.mu.Lock()
	m.checkCurrent()
}

// until lets the manager work too.
func (m *model) until(what string, reached func() bool) {
	for i := 0; m.violation == nil && !reached(); i++ {
		if i == 6000 {
			_ = m.violate("it never happens that %s: %+v, %+v", what, m.object.Status.Replicas, m.state())
		}
		m.manage()
		m.pass(effectTime)
	}
}

// top is nil while the volume has no device that works.
func (p *process) top() *device {
	if s := p.mirrors.node.volumes.stateOf(volumeHandle); s.Open() {
		if d := p.kernel.named(s.GateName()); d != nil && d.Works() {
			return d
		}
	}
	return nil
}

// device is the one that the pod uses, or nil.
func (m *model) device() *device { return cmp.Or(m.front, m.plugin.top()) }

func (m *model) idle() bool { return m.pending == [regions]*bio{} && m.flushing == nil }

// request has the pod begin one, unless it has one of that region.
func (m *model) request(op operation, region int) {
	b := &bio{op: op, region: region, value: new(uint64)}
	switch {
	case m.device() == nil, op == flush && m.flushing != nil, op != flush && m.pending[region] != nil:
		return
	case op == flush:
		m.flushing = new(m.flushed)
		for i, other := range m.pending {
			if !m.unknown[i] && (other == nil || other.op != discard) {
				m.flushing[i] = m.acknowledged[i]
			}
		}
	case op == write:
		m.serial++
		*b.value = uint64(m.serial)
	case op == discard:
		if m.flushed[region] = 0; m.flushing != nil {
			m.flushing[region] = 0
		}
	}
	if op != flush {
		m.pending[region] = b
	}
	m.history = append(m.history, fmt.Sprint([]string{"read ", "read ahead ", "write ", "discard ", "flush "}[op], region, *b.value))
	m.send(b)
}

// send drops the answer if the pod has left the device by then.
func (m *model) send(b *bio) {
	top := m.device()
	top.submit(b.clone(func(result status) {
		onHolder := m.front == nil && top.kernel == m.plugin.kernel
		if onHolder || top == m.front {
			m.ended(b, result)
		}
	}))
}

func (m *model) ended(b *bio, result status) {
	switch current := m.current(); {
	case result != succeeded:
		// Read-ahead and discards may always fail. Anything else only with the last replicas.
		if b.op != readAhead && b.op != discard {
			if m.failed++; slices.ContainsFunc(current, func(r *replica) bool { return r.errors == 0 && !r.lostCache() }) {
				_ = m.violate("the pod got an error for %+v", b)
			}
		}
		m.unknown[b.region] = m.unknown[b.region] || b.op == write || b.op == discard
	case b.op == flush:
		m.flushed = *m.flushing
	case !b.reads():
		m.acknowledged[b.region], m.unknown[b.region] = *b.value, false
		having := slices.DeleteFunc(slices.Collect(maps.Values(m.replicas)), func(r *replica) bool { return r.data[b.region] != *b.value && r.cache == "0" })
		if len(having) < int(m.object.Spec.MinCurrentReplicas) && !m.diverging() {
			_ = m.violate("write %d was acknowledged by %d replicas", *b.value, len(having))
		}
	case m.unknown[b.region] && *b.value >= m.flushed[b.region]:
		m.acknowledged[b.region], m.unknown[b.region] = *b.value, false
	case *b.value != m.acknowledged[b.region]:
		_ = m.violate("region %d reads %d after write %d", b.region, *b.value, m.acknowledged[b.region])
	}
	if b.op == flush {
		m.flushing = nil
	} else {
		m.pending[b.region] = nil
	}
}

func (m *model) current() (all []*replica) {
	for _, r := range m.object.Status.In(v1alpha1.ReplicaCurrent) {
		all = append(all, m.replicas[r.Name])
	}
	return all
}

// diverging reports whether the kernel has a mirror that may write to one leg alone.
func (m *model) diverging() bool {
	return slices.ContainsFunc(m.plugin.kernel.live(), func(d *device) bool { return d.flushFailed })
}

// checkCurrent demands that current replicas have every write of the holder, and none of a former one. After a
// failed flush, that holds again as soon as the plugin has chosen.
func (m *model) checkCurrent() {
	if len(m.current()) == 0 {
		_ = m.violate("no replica is current")
	}
	if m.diverging() && len(m.current()) > 1 {
		return
	}
	for _, r := range m.current() {
		for region, b := range m.pending {
			settled := !m.unknown[region] && (b == nil || b.reads()) && !m.forgot(r)
			if r.data[region] == formerValue || r.durable[region] < m.flushed[region] || settled && r.data[region] != m.acknowledged[region] {
				_ = m.violate("replica %s is current with %v (durable: %v); acknowledged is %v, and flushed %v", r.name, r.data, r.durable, m.acknowledged, m.flushed)
			}
		}
	}
}

// checkEqual demands that the replicas of a volume that has healed are equal.
func (m *model) checkEqual() {
	for _, r := range m.current() {
		first := m.current()[0]
		m.expect(m.doomed() || r.data == first.data, "the current replicas %s and %s have %v and %v", first.name, r.name, first.data, r.data)
	}
}

func (m *model) mend(r *replica) {
	r.cut, r.unnoticed, r.lagging, r.silent, r.ailment, r.bad, m.apiDown = false, false, false, false, sound, [regions]bool{}, false
}

// whole reports whether all replicas are current, and have only the devices that they need.
func (m *model) whole() bool {
	s, top := m.state(), m.plugin.top()
	if top == nil || !top.hadCounters || m.plugin.kernel.named(gate.MirrorName(s)) == nil {
		return false
	}
	return len(s.Members) == len(m.replicas) && len(m.current()) == len(m.replicas) && len(m.plugin.kernel.live()) == 2+len(m.replicas)
}

// doomed reports whether the last replicas have lost their power, which ends the pod's I/O.
func (m *model) doomed() bool {
	return m.toldOfLoss || !slices.ContainsFunc(m.current(), func(r *replica) bool { return !r.lostCache() })
}

// heal ends all faults, and lets everybody work until the replicas are current.
func (m *model) heal() {
	for _, r := range m.replicas {
		m.mend(r)
	}
	if !m.plugin.published {
		m.plugin.kill()
		m.takeOver()
	}
	m.until("it heals", func() bool { return m.whole() && m.idle() || m.doomed() })
}
