package walk

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

type step struct {
	name string
	do   func(*walk)
	// needsAllNodes is false for the steps that are also taken while a node is down or evacuated.
	needsAllNodes bool
}

var steps = []step{
	{"create", (*walk).create, false},
	{"write", (*walk).write, false},
	{"expand", (*walk).expand, false},
	{"snapshot", (*walk).snapshot, false},
	{"restore", (*walk).restore, false},
	{"clone", (*walk).clone, false},
	{"replicas", (*walk).replicas, false},
	{"migrate", (*walk).migrate, false},
	{"evacuate", (*walk).evacuate, true},
	{"move-pod", (*walk).movePod, false},
	{"lose-node", (*walk).loseNode, true},
	{"restore-objects", (*walk).restoreObjects, true},
	{"recover", func(w *walk) { w.replaceObjects(nil) }, true},
	{"delete", (*walk).delete, false},
}

func (w *walk) possible(step string) bool {
	switch step {
	case "restore":
		return len(w.snapshots) > 0
	case "delete":
		return len(w.volumes) > 1
	}
	return len(w.volumes) > 0 || step == "create"
}

const (
	firstMiB, growthMiB = 16, 8
	maxReplicas         = 3
	thin, zfs           = "lvm-thin", "zfs"
)

// backends has those with snapshots twice, since more can be done with them.
func (w *walk) backends() []string { return append(slices.Sorted(maps.Keys(w.Nodes)), thin, zfs) }

// object is that of the current volume.
func (w *walk) object() v1alpha1.Slice { return w.read().volume(w.current()) }

func (w *walk) create() { w.add(Request{}, Content{MiB: firstMiB}, pick(w.random, w.backends())) }

func (w *walk) restore() {
	s := pick(w.random, w.snapshots)
	if !slices.ContainsFunc(w.read().snapshots, func(o v1alpha1.Snapshot) bool { return snapshotName(&o) == s.Object && o.Spec.NodeName != w.down }) {
		w.returnNode()
	}
	w.t.Logf("  from %s on %s", s.Name, s.backend)
	w.add(Request{Snapshot: s}, s.Content, pick(w.random, append(w.backends(), s.backend)))
}

func (w *walk) clone() {
	w.add(Request{Clone: w.current()}, w.current().Content, pick(w.random, append(w.backends(), backend.Of(w.object()).MirrorName())))
}

// add creates a volume, which becomes the current one.
func (w *walk) add(r Request, source Content, on string) {
	replicas := pick(w.random, []int{1, 1, 2, 2, maxReplicas})
	if len(w.volumes) == 0 {
		replicas = min(replicas, len(w.Nodes[on]))
	}
	r.Parameters = w.class(on, replicas)
	refusal := ""
	if replicas > len(without(w.Nodes[on], w.evacuated)) {
		refusal = "can hold"
	}
	source.MiB += growthMiB * w.random.Int64N(2)
	v := w.newVolume("v", source)
	w.requestVolume(v, r)
	w.AwaitVolume(v, refusal)
	if !w.refused(refusal) {
		w.switchTo(v)
	}
}

// createUnmirrored creates a volume with one replica, which becomes the current one.
func (w *walk) createUnmirrored() {
	v := w.newVolume(fmt.Sprintf("single%d-", len(w.volumes)), Content{MiB: firstMiB})
	w.requestVolume(v, Request{Parameters: w.class(pick(w.random, w.backends()), 1)})
	w.AwaitVolume(v, "")
	w.switchTo(v)
}

// class returns the parameters of a StorageClass.
func (w *walk) class(on string, replicas int) map[string]string {
	parameters := map[string]string{"transport": "tcp", "move-to-expand": "true", "replicas": strconv.Itoa(replicas)}
	if on == zfs {
		parameters["target-backend"] = zfs
	} else {
		parameters["volume-manager"] = on
	}
	return parameters
}

func (w *walk) newVolume(prefix string, c Content) *Volume {
	return &Volume{Name: fmt.Sprint(prefix, w.number), Content: Content{MiB: c.MiB, Files: slices.Clone(c.Files)}}
}

func (w *walk) requestVolume(v *Volume, r Request) {
	w.RequestVolume(v, r)
	on := cmp.Or(r.Parameters["volume-manager"], zfs)
	w.t.Logf("  %s (%s) with %d MiB and %s replicas on %s", v.Name, v.Handle.Name, v.MiB, r.Parameters["replicas"], on)
}

// switchTo makes a new volume the current one.
func (w *walk) switchTo(v *Volume) {
	if len(w.volumes) > 0 {
		w.stop(w.current())
	}
	w.volumes = append(w.volumes, v)
	w.start(pick(w.random, w.Consumers[:]))
	w.write()
}

func without(all []string, unwanted ...string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(s string) bool { return slices.Contains(unwanted, s) })
}

func (w *walk) refused(reason string) bool {
	if reason != "" {
		w.refusals++
		w.t.Log("  refused:", reason)
	}
	return reason != ""
}

func (w *walk) start(node string) {
	w.current().Node = node
	w.Start(w.current())
}

func (w *walk) stop(v *Volume) {
	if v.Node != "" {
		w.Stop(v)
		v.Node = ""
	}
}

func (w *walk) movePod() {
	other := without(w.Consumers[:], w.current().Node)[0]
	w.stop(w.current())
	w.start(other)
}

// write also follows the steps that leave an older state of the volume behind, so that the two differ.
func (w *walk) write() {
	w.written++
	v, file := w.current(), fmt.Sprintf("file-%05d", w.written)
	w.Write(v, file)
	v.Files = append(v.Files, file)
}

func (w *walk) expand() {
	w.requestExpansion()
	w.awaitExpansion()
}

func (w *walk) requestExpansion() { w.RequestSize(w.current(), w.current().MiB+growthMiB) }

func (w *walk) awaitExpansion() {
	v := w.current()
	if w.AwaitSize(v, v.MiB+growthMiB) {
		v.MiB += growthMiB
		return
	}
	if b := backend.Of(w.object()); !b.PartitionTable {
		w.t.Fatalf("a %s was not expanded", b.Noun)
	}
	w.refused("no capacity behind the partition")
}

func (w *walk) snapshot() {
	v, b, refusal := w.current(), backend.Of(w.object()), ""
	if !b.Snapshots {
		refusal = "have no snapshots"
	}
	w.write()
	s := &Snapshot{Name: fmt.Sprint("s", w.number), backend: b.MirrorName(), Content: Content{v.MiB, slices.Clone(v.Files)}}
	if w.Snapshot(s, v, refusal); !w.refused(refusal) {
		w.snapshots = append(w.snapshots, s)
	}
}

func (w *walk) replicas() {
	o := w.object()
	most := w.mostReplicas(backend.Of(o).MirrorName())
	other := (int(model.Of(o).Wanted)+w.random.IntN(most-1))%most + 1
	w.requestReplicas(other)
	w.AwaitAttributes(w.current())
}

func (w *walk) mostReplicas(on string) int { return min(maxReplicas, len(w.Nodes[on])) }

func (w *walk) requestReplicas(replicas int) {
	w.t.Logf("  %d replicas", replicas)
	w.RequestAttributes(w.current(), map[string]string{"replicas": strconv.Itoa(replicas)})
}

func (w *walk) migrate() {
	m := chooseMigration(w)
	m.request()
	w.returnNode()
	m.await()
}

func (w *walk) evacuate() {
	w.evacuated = pick(w.random, nodesOf(w.object()))
	w.distort("evacuate", w.evacuated, "--apply")
	for _, v := range w.volumes {
		w.until(v.Name+" leaves "+w.evacuated+", or says that it cannot", func() string {
			o := w.read().volume(v)
			stuck := len(w.Nodes[backend.Of(o).MirrorName()]) == int(model.Of(o).Wanted)
			if !slices.Contains(nodesOf(o), w.evacuated) || stuck && reasonOf(o.GetConditions(), v1alpha1.ConditionMigrating) == v1alpha1.ReasonNoDestination {
				return ""
			}
			return describe(o)
		})
	}
	for _, s := range w.read().snapshots {
		if s.Spec.NodeName == w.evacuated {
			w.awaitEvent(&s, "SnapshotLeftBehind")
		}
	}
	w.write()
}

func (w *walk) awaitEvent(on client.Object, reason string) {
	w.until(on.GetName()+" has the event "+reason, func() string {
		var events corev1.EventList
		if w.must(w.Client().List(w.t.Context(), &events, client.MatchingFields{"involvedObject.uid": string(on.GetUID()), "reason": reason})); len(events.Items) == 0 {
			return "it has none"
		}
		return ""
	})
}

// loseNode spares the node of a volume's only replica, for which its pod would wait.
func (w *walk) loseNode() {
	o := w.object()
	nodes := nodesOf(o)
	if len(nodes) == 1 {
		nodes = without(w.Nodes[backend.Of(o).MirrorName()], nodes...)
	}
	w.down = pick(w.random, nodes)
	w.t.Log(" ", w.down)
	w.PowerOff(w.down)
	w.write()
}

func (w *walk) returnNode() {
	switch {
	case w.down != "":
		w.PowerOn(w.down)
	case w.evacuated != "":
		w.distort("evacuate", w.evacuated, "--cancel", "--apply")
	default:
		return
	}
	w.down, w.evacuated = "", ""
	w.settle()
}

func (w *walk) delete() {
	w.deleteVolume(w.current())
	w.returnNode()
	w.start(pick(w.random, w.Consumers[:]))
}

func (w *walk) deleteVolume(v *Volume) {
	w.prepareDeletion(v)
	w.RequestDeletion(v)
	w.awaitDeletion(v)
}

// prepareDeletion removes what the deletion of a volume would wait for.
func (w *walk) prepareDeletion(v *Volume) {
	// The deletion of a single zvol waits for the snapshots that it has taken or inherited.
	if o := w.read().volume(v); model.Of(o).Mirror == nil && backend.Of(o).MirrorName() == zfs {
		for _, s := range slices.Clone(w.snapshots) {
			if s.backend == zfs {
				w.returnNode()
				w.deleteSnapshot(s)
			}
		}
	}
	w.stop(v)
}

func (w *walk) awaitDeletion(v *Volume) {
	w.AwaitDeletion(v)
	w.volumes = slices.DeleteFunc(w.volumes, func(other *Volume) bool { return other == v })
}

func (w *walk) deleteSnapshot(s *Snapshot) {
	w.DeleteSnapshot(s)
	w.snapshots = slices.DeleteFunc(w.snapshots, func(other *Snapshot) bool { return other == s })
}
