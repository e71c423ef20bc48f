package walk

import (
	"slices"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/model"
)

// An operation copies data, which takes hours for a large volume.
type operation interface {
	// step is the name of the step that the operation amounts to when it completes.
	step() string
	// request does not wait for the operation. await does, checks its result, and leaves its volume the current one.
	request()
	await()
	// stored reports whether the request has reached DISTORT's objects, and ended whether data was copied in full.
	stored(objects) bool
	ended(objects) bool

	cancel()
	awaitCancellation()
	// prepareDeletion, delete and awaitDeletion remove what the data is copied from. The first may be repeated.
	prepareDeletion()
	delete()
	awaitDeletion()
}

type operationKind struct {
	name string
	// choose returns an operation of this kind that can have the interruption.
	choose func(*walk, interruption) operation
}

var operationKinds = []operationKind{
	{"copy", chooseCopy},
	{"migration", func(w *walk, _ interruption) operation { return chooseMigration(w) }},
	{"rebuild", func(w *walk, _ interruption) operation { return chooseRebuild(w) }},
}

// newReplica is what a migration and a rebuild share: both give the current volume a new replica.
type newReplica struct {
	walk   *walk
	volume *Volume
	// before are the names of the replicas before the operation.
	before []string
}

func newReplicaOf(w *walk) newReplica {
	return newReplica{walk: w, volume: w.current(), before: currentReplicas(w.object())}
}

func (n newReplica) stored(now objects) bool { return model.Of(now.volume(n.volume)).Mirror != nil }

func (n newReplica) ended(now objects) bool {
	return len(without(currentReplicas(now.volume(n.volume)), n.before...)) > 0
}

func (n newReplica) prepareDeletion() { n.walk.prepareDeletion(n.volume) }

func (n newReplica) delete() { n.walk.RequestDeletion(n.volume) }

func (n newReplica) awaitDeletion() {
	n.walk.awaitDeletion(n.volume)
	n.walk.settle()
}

// A migration moves the current volume to another backend, or else one of its replicas to another node.
type migration struct {
	newReplica
	from, to string
	// node is the one that a replica must leave, if the backend stays.
	node string
	mib  int64
}

func chooseMigration(w *walk) *migration {
	o := w.object()
	replicas := int(model.Of(o).Wanted)
	m := &migration{newReplica: newReplicaOf(w), from: backend.Of(o).MirrorName(), mib: w.current().MiB}
	m.to = pick(w.random, slices.DeleteFunc(w.backends(), func(b string) bool {
		if b == m.from {
			return len(w.Nodes[b]) <= replicas
		}
		return len(w.Nodes[b]) < replicas
	}))
	if m.to == m.from {
		m.node = pick(w.random, nodesOf(o))
	}
	return m
}

func (m *migration) step() string { return "migrate" }

func (m *migration) request() {
	wish := "--backend=" + m.to
	if m.node != "" {
		wish = "--from=" + m.node
	}
	m.walk.distort("migrate", m.volume.Handle.Name, wish, "--apply", "--wait=false")
}

func (m *migration) await() {
	now := m.walk.settle()
	o := now.volume(m.volume)
	// A partition that has moved in order to expand may be back on its node.
	mayReturn := m.volume.MiB != m.mib && backend.Of(o).PartitionTable
	stayed := slices.Contains(nodesOf(o), m.node) && !mayReturn
	if stayed || backend.Of(o).MirrorName() != m.to {
		m.walk.t.Fatalf("the volume has not moved:\n%s", now)
	}
	m.walk.write()
}

func (m *migration) cancel() { m.walk.distort("migrate", m.volume.Handle.Name, "--cancel", "--apply") }

func (m *migration) awaitCancellation() {
	now := m.walk.settle()
	if m.ended(now) || backend.Of(now.volume(m.volume)).MirrorName() != m.from {
		m.walk.t.Fatalf("the volume has moved, although its migration was cancelled:\n%s", now)
	}
}

// A rebuild gives the current volume one more replica.
type rebuild struct {
	newReplica
}

// chooseRebuild first takes a replica from a volume that can have no more.
func chooseRebuild(w *walk) rebuild {
	o := w.object()
	if most := w.mostReplicas(backend.Of(o).MirrorName()); int(model.Of(o).Wanted) == most {
		w.requestReplicas(most - 1)
		w.AwaitAttributes(w.current())
		w.settle()
	}
	return rebuild{newReplicaOf(w)}
}

func (r rebuild) step() string { return "replicas" }

func (r rebuild) request() { r.walk.requestReplicas(len(r.before) + 1) }

func (r rebuild) await() {
	r.awaitReplicas(len(r.before) + 1)
	r.walk.write()
}

func (r rebuild) cancel() { r.walk.requestReplicas(len(r.before)) }

func (r rebuild) awaitCancellation() { r.awaitReplicas(len(r.before)) }

func (r rebuild) awaitReplicas(want int) {
	r.walk.AwaitAttributes(r.volume)
	now := r.walk.settle()
	if got := currentReplicas(now.volume(r.volume)); len(got) != want {
		r.walk.t.Fatalf("%s has %d replicas, want %d:\n%s", r.volume.Name, len(got), want, now)
	}
}
