package livemigration

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// migration is one that a fault interrupts.
type migration struct {
	*machine
	source, target *qemu
	// next is the pod to which the machine has yet to migrate, or nil.
	next *qemu
	// off is the node that has no power, or "".
	off string
}

// step takes a migration whose target is relayed to a later state, and keeps it there until release is called.
type step struct {
	name  string
	reach func(*world.World, *migration) (release func())
}

var steps = []step{
	{"relayed", func(*world.World, *migration) func() { return nothing }},
	{"migrated", reachTarget},
	{"handover", reachHandover},
}

// fault lasts until heal is called.
type fault struct {
	name   string
	strike func(*world.World, *migration) (heal func())
	// orderly is set if it must cost no rebuild, and losesReplica if the machine must go on without the second replica.
	orderly, losesReplica bool
}

// faults begin with those that take the least time.
var faults = []fault{
	{name: "cancel", strike: cancel, orderly: true},
	{name: "source-plugin", strike: func(w *world.World, m *migration) func() { return killPlugin(w, m.source.node) }},
	{name: "target-plugin", strike: func(w *world.World, m *migration) func() { return killPlugin(w, m.target.node) }},
	{name: "replica-link", strike: cutReplica, losesReplica: true},
	{name: "source-power", strike: func(w *world.World, m *migration) func() { return m.cutPower(w, m.source.node) }},
	{name: "target-power", strike: func(w *world.World, m *migration) func() { return m.cutPower(w, m.target.node) }},
	{name: "replica-power", strike: func(w *world.World, m *migration) func() { return m.cutPower(w, second) }, losesReplica: true},
}

// Each part begins and ends with a machine whose node alone has a healthy disk.
func TestFaults(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-live-faults")
	m := startMachine(w)
	for _, f := range faults {
		w.Part(f.name, func(w *world.World) {
			for _, s := range steps {
				w.Part(s.name, func(w *world.World) { interrupt(w, m, s, f) })
			}
		})
	}
	m.finish(w)
}

func interrupt(w *world.World, vm *machine, s step, f fault) {
	before := replicas(w, vm.disk)
	source, target := vm.active, vm.prepareTarget(w)
	m := &migration{machine: vm, source: source, target: target, next: target}
	release := s.reach(w, m)
	heal := f.strike(w, m)
	release()

	m.goOn(w)
	m.endIdlePods(w)
	awaitHolder(w, m.disk, m.active.node)
	m.mustBeWell(w)
	if f.losesReplica {
		mustHaveGivenUp(w, m.disk, second)
	}
	w.T.Logf("the machine is on %s, where its longest pause was %s", m.active.node, m.active.progress(w).longestPause)

	heal()
	m.removeIdlePods(w)
	awaitOnlyUser(w, m.disk, m.active.node)
	w.MustHeal(m.disk)
	m.mustBeWell(w)
	if f.orderly {
		mustNotHaveRebuilt(w, m.disk, before)
	}
	w.Must(w.Kernels.Check(lab.DeviceError, lab.HungTask))
}

// goOn completes the migration if that can be done. A machine that has died with its node boots on the other one.
func (m *migration) goOn(w *world.World) {
	w.T.Helper()
	switch {
	case m.active.node == m.off:
		m.bootOn(w, otherConsumer(m.off))
	case m.next != nil && m.next.node != m.off:
		m.next.awaitStart(w)
		m.migrateTo(w, m.next)
	}
}

func nothing() {}

func reachTarget(w *world.World, m *migration) (release func()) {
	m.migrateTo(w, m.target)
	m.next = nil
	return nothing
}

// reachHandover stops the agent of the first replica, so that the source is not fenced before the fault has struck.
func reachHandover(w *world.World, m *migration) (release func()) {
	reachTarget(w, m)
	w.On(first, "pkill -STOP -x distort-agent")
	m.endIdlePods(w)
	w.Await(m.disk, "releases its holder", func(o *v1alpha1.VolumeMirror) bool {
		return o.Status.Holder != nil && o.Status.Holder.Releasing
	})
	return func() { w.On(first, "pkill -CONT -x distort-agent") }
}

// cancel has QEMU give up just before the switchover. A machine that has migrated can only migrate back.
func cancel(w *world.World, m *migration) (heal func()) {
	if m.active == m.source {
		m.source.order(w, "cancel "+m.target.uri)
		m.next = nil
		return nothing
	}
	m.next = m.addTarget(w, m.source.node)
	return nothing
}

func killPlugin(w *world.World, node string) (heal func()) {
	w.On(node, "pkill -9 -x distort-csi")
	return nothing
}

func cutReplica(w *world.World, m *migration) (heal func()) {
	atSource, atTarget := w.Cut(m.source.node, second), w.Cut(m.target.node, second)
	return func() { atSource(); atTarget() }
}

func (m *migration) cutPower(w *world.World, node string) (heal func()) {
	w.Must(w.Lab.PowerOff(w.T.Context(), node))
	m.off = node
	return func() {
		w.PowerOn(node)
		w.Must(w.WaitNode(w.T.Context(), node, true))
	}
}

// mustHaveGivenUp follows a write that cannot have reached the replica on a node.
func mustHaveGivenUp(w *world.World, v *world.Volume, node string) {
	w.T.Helper()
	w.Await(v, "is read", func(*v1alpha1.VolumeMirror) bool { return true })
	for _, r := range v.Mirror.Status.In(v1alpha1.ReplicaCurrent) {
		if r.Node == node {
			w.T.Errorf("%s has acknowledged writes without a current replica: %s", v.Claim, flow.Replicas(v.Mirror))
		}
	}
}
