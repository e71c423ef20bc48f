// Package replication takes storage nodes, links and holders away from replicated volumes, on three storage nodes.
package replication

import (
	"maps"
	"slices"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// The storage nodes. Volumes with two replicas are on the first two, unless a test says otherwise.
const first, second, third = world.Storage, "storage-2", "storage-3"

// class is that of an ext4 with two replicas over TCP. Its keep-alive leaves an emulated guest time to authenticate.
func class(b suite.Backend, more map[string]string) map[string]string {
	all := b.Class("tcp", "ext4")
	maps.Copy(all, map[string]string{"replicas": "2", "keep-alive-tmo": "15", "node-selector": "kubernetes.io/hostname!=" + third})
	maps.Copy(all, more)
	maps.DeleteFunc(all, func(_, value string) bool { return value == "" })
	return all
}

func create(w *world.World, name string, class map[string]string) *world.Volume {
	w.T.Helper()
	return w.Bound(w.Request(flow.Claim{Name: name, Size: "32Mi"}, class))
}

func on(m *v1alpha1.VolumeMirror, node string) v1alpha1.Replica {
	if i := slices.IndexFunc(m.Status.Replicas, func(r v1alpha1.Replica) bool { return r.Node == node }); i >= 0 {
		return m.Status.Replicas[i]
	}
	return v1alpha1.Replica{}
}

// goesOnWithout checks that the pods write, and that the replicas on a node were recorded as stale by then.
func goesOnWithout(w *world.World, node string, volumes ...*world.Volume) {
	w.T.Helper()
	for _, v := range volumes {
		w.MustWriteOn(v)
		w.Await(v, "is read", func(*v1alpha1.VolumeMirror) bool { return true })
		if on(v.Mirror, node).State == v1alpha1.ReplicaCurrent {
			w.T.Errorf("%s has acknowledged writes without a current replica: %s", v.Claim, flow.Replicas(v.Mirror))
		}
	}
}

// restart replaces the writing pods by new ones on a node, which must find every write.
func restart(w *world.World, node string, volumes ...*world.Volume) {
	w.T.Helper()
	written := map[*world.Volume]int{}
	for _, v := range volumes {
		written[v] = w.Written(v)
	}
	w.Stop(volumes...)
	resume(w, node, written)
}

func resume(w *world.World, node string, written map[*world.Volume]int) {
	w.T.Helper()
	w.Start(node, slices.Collect(maps.Keys(written))...)
	for v, count := range written {
		w.MustHaveWrites(v, count)
		w.In(v.Name, "rm "+flow.DataDir+"/log")
		w.RunWorkload(v)
	}
}

// raw creates a raw volume.
func raw(w *world.World, claim flow.Claim, class map[string]string) *world.Volume {
	w.T.Helper()
	delete(class, "csi.storage.k8s.io/fstype")
	claim.Block = true
	return w.Bound(w.Request(claim, class))
}
