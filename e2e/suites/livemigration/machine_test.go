package livemigration

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// machine is a virtual machine that goes from pod to pod. Each pod writes on where the last one has stopped.
type machine struct {
	disk *world.Volume
	// active is the pod in which it runs.
	active *qemu
	// pods may still exist, and created counts all that it has had.
	pods    []*qemu
	created int
}

// startMachine gives it a disk with two replicas, which has room for the writes of an hour.
func startMachine(w *world.World) *machine {
	w.T.Helper()
	w.Provide(suite.Partition)
	for _, node := range layout.Consumers() {
		w.Unpack(prepare.StepQEMU, node, qemuDir)
	}
	m := &machine{disk: create(w, "disk", "64Mi", replicatedClass(suite.Partition, nil))}
	m.bootOn(w, world.NodeA)
	return m
}

func (m *machine) addPod(w *world.World, node, uri string) *qemu {
	w.T.Helper()
	m.created++
	q := &qemu{writer: writer{pod: podName(m.disk, m.created), node: node, content: pattern}, uri: uri}
	q.create(w, m.disk)
	m.pods = append(m.pods, q)
	return q
}

// addTarget creates a pod that waits for a migration.
func (m *machine) addTarget(w *world.World, node string) *qemu {
	w.T.Helper()
	return m.addPod(w, node, migrationURI(w, node, m.created))
}

// prepareTarget returns such a pod on the other node, when both nodes reach the disk.
func (m *machine) prepareTarget(w *world.World) *qemu {
	w.T.Helper()
	target := m.addTarget(w, otherConsumer(m.active.node))
	target.awaitStart(w)
	awaitRelay(w, m.disk)
	return target
}

// bootOn starts the machine without a migration: at first, or after its node has died.
func (m *machine) bootOn(w *world.World, node string) {
	w.T.Helper()
	q := m.addPod(w, node, "")
	q.awaitStart(w)
	m.continueIn(w, q)
}

func (m *machine) migrateTo(w *world.World, target *qemu) {
	w.T.Helper()
	m.active.order(w, "migrate "+target.uri)
	m.continueIn(w, target)
}

func (m *machine) continueIn(w *world.World, q *qemu) {
	w.T.Helper()
	next := 0
	if m.active != nil {
		next = m.active.progress(w).blocks
	}
	m.active = q
	q.order(w, fmt.Sprint("write ", next))
	q.await(w, "begins to write", func(now progress) bool { return now.blocks > next })
}

// endIdlePods deletes all pods but the active one, without waiting.
func (m *machine) endIdlePods(w *world.World) {
	w.T.Helper()
	for _, q := range m.pods {
		if q != m.active {
			pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: q.pod}}
			w.Must(client.IgnoreNotFound(w.Client().Delete(w.T.Context(), pod)))
		}
	}
}

// removeIdlePods also waits until they are gone.
func (m *machine) removeIdlePods(w *world.World) {
	w.T.Helper()
	for _, q := range m.pods {
		if q != m.active {
			w.Must(w.DeletePod(w.T.Context(), q.pod))
		}
	}
	m.pods = []*qemu{m.active}
}

// mustBeWell checks that the machine writes, and reads all that any of its pods has flushed.
func (m *machine) mustBeWell(w *world.World) {
	w.T.Helper()
	m.active.mustWriteOn(w)
	m.active.mustBeReadBy(w, m.active.pod)
}

// finish checks the disk once more, and proves that nothing is left.
func (m *machine) finish(w *world.World) {
	w.T.Helper()
	m.active.order(w, "stop")
	m.active.mustBeReadBy(w, m.active.pod)
	w.MustHeal(m.disk)
	m.disk.Name = m.active.pod
	w.Finish(m.disk)
	for _, node := range layout.Consumers() {
		w.On(node, "rm -r "+qemuDir)
	}
}
