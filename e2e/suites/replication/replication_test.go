// Package replication takes storage nodes, links and holders away from replicated volumes, on three storage nodes.
package replication

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// The storage nodes. Volumes with two replicas are on the first two, unless a test says otherwise.
const first, second, third = world.Storage, "storage-2", "storage-3"

func open(t *testing.T, namespace string) *world.World {
	w := world.Open(t, namespace)
	if nodes := w.UseAllStorageNodes(); len(nodes) < suite.ReplicaNodes {
		t.Fatalf("the lab has the storage nodes %v, and needs %d", nodes, suite.ReplicaNodes)
	}
	return w
}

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

// cut drops what two nodes send each other.
func cut(w *world.World, a, b string) (heal func()) {
	drop := func(at, from string) func() {
		sender, err := layout.FindIn(w.Lab.Nodes(), from)
		w.Must(err)
		return suite.Drop(w.T, suite.Guest(w.T, w.Lab, at), "-s", sender.Address())
	}
	atA, atB := drop(a, b), drop(b, a)
	return func() { atA(); atB() }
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
		w.MustHaveEveryWrite(v)
		if lines, err := strconv.Atoi(w.In(v.Name, "wc -l <"+flow.DataDir+"/log; rm "+flow.DataDir+"/log")); err != nil || lines < count {
			w.T.Errorf("%s has %d of %d writes that were flushed: %v", v.Claim, lines, count, err)
		}
		w.KeepWriting(v)
	}
}

func TestFailover(t *testing.T) {
	w := open(t, "e2e-failover")
	var volumes []*world.Volume
	for i, b := range w.Backends(world.Block) {
		w.Provide(b)
		variant := []map[string]string{
			w.Encrypted(map[string]string{"authentication": "required"}),
			{"replicas": "", "numberOfReplicas": "3", "node-selector": "", "transport": "rdma"},
			{"replicas": "", "repl": "3", "node-selector": ""},
			nil,
		}[i]
		volumes = append(volumes, create(w, b.Name, class(b, variant)))
	}
	w.Start(world.NodeA, volumes...)
	for _, v := range volumes {
		w.KeepWriting(v)
	}
	w.Part("a healthy volume writes no object", func(w *world.World) {
		v := volumes[0]
		w.Await(v, "has all its replicas", flow.Replicated)
		before := v.Mirror.ResourceVersion
		w.MustWriteOn(v)
		if w.Await(v, "has all its replicas", flow.Replicated); v.Mirror.ResourceVersion != before {
			w.T.Errorf("its resourceVersion went from %s to %s", before, v.Mirror.ResourceVersion)
		}
	})
	for _, node := range []string{first, second} {
		w.Part("the link to "+node+" is cut", func(w *world.World) {
			heal := cut(w, world.NodeA, node)
			goesOnWithout(w, node, volumes...)
			heal()
			w.MustHeal(volumes...)
		})
	}
	w.Part("the claim has events", func(w *world.World) {
		for _, reason := range []string{v1alpha1.ReasonDegraded, v1alpha1.ReasonReplicated} {
			_, err := w.WaitEvent(w.T.Context(), "PersistentVolumeClaim", volumes[0].Claim, reason, "replicas are current")
			w.Must(err)
		}
	})
	w.Part("a storage node loses power, and the pods move", func(w *world.World) {
		w.Must(w.Lab.PowerOff(w.T.Context(), first))
		goesOnWithout(w, first, volumes...)
		restart(w, world.NodeB, volumes...)
		w.PowerOn(first)
		w.MustHeal(volumes...)
	})
	w.Part("the volumes are expanded", func(w *world.World) {
		for _, v := range volumes {
			w.Must(w.GrowClaim(w.T.Context(), v.Claim, "64Mi"))
			if size, err := w.FilesystemMiB(w.T.Context(), v.Name); err != nil || size < 48 {
				w.T.Errorf("%s has %d MiB: %v", v.Claim, size, err)
			}
			w.MustWriteOn(v)
		}
	})
	w.Part("an orderly stop needs no rebuild", func(w *world.World) {
		restart(w, second, volumes...)
		for _, v := range volumes {
			since := on(v.Mirror, first).Since
			if w.Await(v, "has all its replicas", flow.Replicated); on(v.Mirror, first).Since != since {
				w.T.Errorf("%s was rebuilt: %s", v.Claim, flow.Replicas(v.Mirror))
			}
		}
	})
	w.Part("a node dies with the pods and a replica", func(w *world.World) {
		ctx, written := w.T.Context(), map[*world.Volume]int{}
		for _, v := range volumes {
			written[v] = w.Written(v)
		}
		w.Must(w.Lab.PowerOff(ctx, second))
		w.Must(w.PutOutOfService(ctx, second))
		w.Stop(volumes...)
		resume(w, first, written)
		w.PowerOn(second)
		w.Must(w.PutInService(ctx, second))
		w.MustHeal(volumes...)
	})
	w.Finish(volumes...)
}

// writtenTo counts the bytes that a node has written to a replica under its present attachment.
func writtenTo(w *world.World, node string, r v1alpha1.Replica) int64 {
	w.T.Helper()
	script := fmt.Sprintf(`for d in /sys/block/dm-*; do case $(cat $d/dm/name) in *%s-%s-*) awk '{print $7}' $d/stat;; esac; done`, r.UID, r.AttachmentID)
	sectors, err := strconv.ParseInt(w.On(node, script), 10, 64)
	w.Must(err)
	return sectors * 512
}

func TestHealing(t *testing.T) {
	w := open(t, "e2e-healing")
	b := w.Backends(world.OnDrive)[0]
	w.Provide(b)
	ctx := t.Context()
	w.Part("a replica that returns gets what changed", func(w *world.World) {
		v := w.Bound(w.Request(flow.Claim{Name: "raw", Size: "128Mi", Block: true}, class(b, map[string]string{"csi.storage.k8s.io/fstype": ""})))
		w.Start(world.NodeA, v)
		const changed = 3
		heal := cut(w, world.NodeA, second)
		w.In(v.Name, "for mib in 0 50 100; do dd if=/dev/urandom of="+flow.DevicePath+" bs=1M seek=$mib count=1 oflag=direct conv=fsync 2>/dev/null; done")
		// The tracker and its log are in the kernel.
		w.On(world.NodeA, "pkill -9 -x distort-csi")
		heal()
		w.Await(v, "has all its replicas", flow.Replicated)
		if got := writtenTo(w, world.NodeA, on(v.Mirror, second)); got < changed<<20 || got > 2*changed<<20 {
			w.T.Errorf("it got %d bytes for %d MiB that changed", got, changed)
		}
		w.MustHeal(v)

		w.On(world.NodeA, fmt.Sprintf(`for d in /sys/block/dm-*; do case $(cat $d/dm/name) in *%s-*)
dd if=/dev/urandom of=/dev/${d##*/} bs=4k seek=77 count=2 oflag=direct conv=notrunc 2>/dev/null;; esac; done`, on(v.Mirror, second).UID))
		w.Stop(v)
		if got := w.Compare(v); got != 8192 {
			w.T.Errorf("verify finds %d bytes of a detached volume, of which 8192 were damaged", got)
		}
		w.Remove(v)
	})
	w.Part("writes wait for the least number of replicas", func(w *world.World) {
		v := create(w, "strict", class(b, map[string]string{"min-current-replicas": "2"}))
		w.Start(world.NodeA, v)
		w.KeepWriting(v)
		heal := cut(w, world.NodeA, second)
		w.Await(v, "has too few replicas", func(m *v1alpha1.VolumeMirror) bool {
			return meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionReplicated).Reason == v1alpha1.ReasonTooFewReplicas
		})
		held := w.Written(v)
		w.Await(v, "fails a rebuild", func(m *v1alpha1.VolumeMirror) bool { return on(m, second).FailedRebuilds > 0 })
		if now := w.Written(v); now != held {
			w.T.Errorf("%d writes were acknowledged by one replica", now-held)
		}
		suite.MustBreakAt(w.T, w.Lab, v.Claim, "placement", "writes wait for 2")
		heal()
		w.MustWriteOn(v)
		w.MustHeal(v)
		w.Remove(v)
	})
	w.Part("a node stays away", func(w *world.World) {
		anywhere := class(b, map[string]string{"node-selector": "", "replace-replica-after": "10s"})
		w.Must(w.Cordon(ctx, layout.WithStorageNodes(suite.ReplicaNodes)[4].Drives[0], true))
		attached, detached, deleted := create(w, "attached", anywhere), create(w, "detached", anywhere), create(w, "deleted", anywhere)
		w.Must(w.Cordon(ctx, layout.WithStorageNodes(suite.ReplicaNodes)[4].Drives[0], false))
		w.Start(world.NodeA, attached, detached)
		sum := w.Write(detached)
		w.Stop(detached)
		w.KeepWriting(attached)

		w.Must(w.Lab.PowerOff(ctx, second))
		w.Remove(deleted)
		for _, v := range []*world.Volume{attached, detached} {
			w.Await(v, "has a new replica", func(m *v1alpha1.VolumeMirror) bool { return flow.Replicated(m) && on(m, third).Name != "" })
		}
		w.MustHeal(attached, detached)
		// Only the new replicas are left to read.
		w.PowerOn(second)
		heal := cut(w, world.NodeA, first)
		w.Start(world.NodeA, detached)
		w.MustHave(detached, sum)
		goesOnWithout(w, first, attached)
		w.Must(w.DropCaches(ctx, world.NodeA))
		w.MustHaveEveryWrite(attached)
		heal()
		w.Remove(attached, detached)
	})
	w.Finish()
}

func TestSnapshotSurvivesANode(t *testing.T) {
	w := open(t, "e2e-replicated-copies")
	b := w.Backends(func(b suite.Backend) bool { return b.Block && b.Snapshots })[0]
	w.Provide(b)
	w.EnableSnapshots()
	ctx, anywhere := t.Context(), class(b, map[string]string{"node-selector": ""})
	source := create(w, "source", anywhere)
	w.Start(world.NodeA, source)
	then := w.Write(source)
	w.Snapshot("then", source)
	now := w.Write(source)

	lost := source.Mirror.Status.Replicas[0].Node
	w.Must(w.Lab.PowerOff(ctx, lost))
	w.Await(source, "misses a replica", func(m *v1alpha1.VolumeMirror) bool { return on(m, lost).AwaySince != nil })
	restored := w.Bound(w.Request(flow.Claim{Name: "restored", Size: "32Mi", From: flow.FromSnapshot("then")}, anywhere))
	clone := w.Bound(w.Request(flow.Claim{Name: "clone", Size: "48Mi", From: flow.FromClaim(source.Claim)}, anywhere))
	w.Start(world.NodeB, restored, clone)
	w.MustHave(restored, then)
	w.MustHave(clone, now)
	w.PowerOn(lost)
	w.MustHeal(source, restored, clone)
	w.Must(w.DeleteSnapshot(ctx, "then"))
	w.Finish(source, restored, clone)
}

func TestStaleReplicaNeedsAnAdministrator(t *testing.T) {
	w := open(t, "e2e-use-replica")
	b := w.Backends(world.OnDrive)[0]
	w.Provide(b)
	ctx, v := t.Context(), create(w, "data", class(b, nil))
	w.Start(world.NodeA, v)
	older := w.Write(v)
	w.Must(w.Lab.PowerOff(ctx, second))
	w.Write(v)
	w.Stop(v)
	w.Must(w.Lab.PowerOff(ctx, first))
	w.PowerOn(second)
	w.Await(v, "has no replica to serve", func(m *v1alpha1.VolumeMirror) bool {
		return meta.IsStatusConditionFalse(m.Status.Conditions, v1alpha1.ConditionExported) && on(m, second).AwaySince == nil
	})
	if on(v.Mirror, second).State != v1alpha1.ReplicaStale || on(v.Mirror, first).State != v1alpha1.ReplicaCurrent {
		t.Fatalf("the replica that has missed a write is trusted: %s", flow.Replicas(v.Mirror))
	}
	plugin := func(ctx context.Context, args ...string) string {
		var out strings.Builder
		if err := w.Lab.Plugin(ctx, &out, args...); err != nil {
			t.Fatalf("%v: %v: %s", args, err, out.String())
		}
		return out.String()
	}
	if list := plugin(ctx, "use-replica", v.Volume); !strings.Contains(list, "it may lack writes") {
		t.Errorf("the administrator is not told what is lost:\n%s", list)
	}
	plugin(ctx, "use-replica", v.Volume, "--apply", on(v.Mirror, second).Name)
	w.Start(world.NodeB, v)
	w.MustHave(v, older)
	w.PowerOn(first)
	w.MustHeal(v)
	w.Finish(v)
}
