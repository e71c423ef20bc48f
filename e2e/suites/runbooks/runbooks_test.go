// Package runbooks types the commands of docs/operations as they stand there, on three storage nodes.
// Each procedure meets a single and a replicated volume.
package runbooks

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const first, second, third = world.Storage, "storage-2", "storage-3"

// found is the exit code of kubectl distort when something is broken, or would be.
const found = 1

func open(t *testing.T, namespace string) *world.World {
	w := world.OpenForReplicas(t, namespace)
	w.Provide(suite.Partition)
	return w
}

// class is that of partitions. Its keep-alive leaves an emulated guest time to authenticate.
func class(more map[string]string) map[string]string {
	return labels.Merge(labels.Set{"transport": "tcp", "keep-alive-tmo": "15"}, more)
}

// without runs a function while the drives of some nodes take no new volumes. A selector in the class would also bind later replicas.
func without(w *world.World, nodes []string, run func()) {
	w.T.Helper()
	for _, node := range nodes {
		w.Must(w.Cordon(w.T.Context(), w.DriveOf(node), true))
	}
	run()
	for _, node := range nodes {
		w.Must(w.Cordon(w.T.Context(), w.DriveOf(node), false))
	}
}

// pair is a single volume on the first node, and one with replicas on the first two.
type pair struct {
	single, replicated *world.Volume
	// sums are those of world.File.
	sums map[*world.Volume]string
}

// createPair gives the claims' names a prefix, and adds parameters to the class of the replicated volume.
func createPair(w *world.World, prefix string, replicated map[string]string) *pair {
	w.T.Helper()
	return createPairOf(w, prefix, nil, replicated)
}

// createPairOf is createPair with parameters for both classes.
func createPairOf(w *world.World, prefix string, both, replicated map[string]string) *pair {
	w.T.Helper()
	replicated = labels.Merge(both, replicated)
	p := &pair{sums: map[*world.Volume]string{}}
	without(w, []string{third}, func() {
		p.replicated = w.Bound(w.Request(flow.Claim{Name: prefix + "replicated", Size: "32Mi"}, class(labels.Merge(replicated, labels.Set{"replicas": "2"}))))
		without(w, []string{second}, func() {
			p.single = w.Bound(w.Request(flow.Claim{Name: prefix + "single", Size: "32Mi"}, class(both)))
		})
	})
	return p
}

func (p *pair) both() []*world.Volume { return []*world.Volume{p.single, p.replicated} }

// write fills a file of each volume, and goes on writing to another.
func (p *pair) write(w *world.World) {
	w.T.Helper()
	for _, v := range p.both() {
		p.sums[v] = w.Write(v)
		w.KeepWriting(v)
	}
}

// mustServe checks that the pods that have begun to write have had no error, and have lost nothing.
func (p *pair) mustServe(w *world.World, volumes ...*world.Volume) {
	w.T.Helper()
	for _, v := range volumes {
		w.MustWriteOn(v)
		w.MustHave(v, p.sums[v])
		w.MustHaveEveryWrite(v)
	}
}

// startSets gives each volume a StatefulSet, whose pod prefers a node.
func (p *pair) startSets(w *world.World, node string, change func(*metav1.ObjectMeta, *corev1.PodSpec)) {
	w.T.Helper()
	for _, v := range p.both() {
		pod := v.Pod(v.Claim, node)
		pod.Change = change
		name, err := w.CreateSet(w.T.Context(), pod)
		w.Must(err)
		v.Name = name
	}
}

func (p *pair) awaitOn(w *world.World, node string) {
	w.T.Helper()
	for _, v := range p.both() {
		v.Node = node
		w.Must(w.WaitRunning(w.T.Context(), v.Name, node))
	}
}

func replicaOn(m *v1alpha1.VolumeMirror, node string) v1alpha1.Replica {
	if i := slices.IndexFunc(m.Status.Replicas, func(r v1alpha1.Replica) bool { return r.Node == node }); i >= 0 {
		return m.Status.Replicas[i]
	}
	return v1alpha1.Replica{}
}

// awaitReplaced waits until a volume has all its replicas, and none on the first node.
func awaitReplaced(w *world.World, v *world.Volume) {
	w.T.Helper()
	w.Await(v, "has left "+first, func(m *v1alpha1.VolumeMirror) bool { return flow.Replicated(m) && replicaOn(m, first).Name == "" })
}

// eraseOrphans claims the drive of the first node again, and erases what was given up on it.
func eraseOrphans(w *world.World, names ...string) {
	w.T.Helper()
	w.Must(w.ClaimDrives(w.T.Context(), []string{w.DriveOf(first)}))
	w.UntilDistort("it is a replica", 1, "recover", "--output=json")
	w.Distort(append([]string{"recover", "--apply", "--erase"}, names...)...)
}
