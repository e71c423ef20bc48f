package local

import (
	"slices"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// besideThePod reports whether a mirror has only the replicas that it should, and one of them on the first storage node.
func besideThePod(m *v1alpha1.VolumeMirror) bool {
	return flow.Replicated(m) && len(m.Status.Replicas) == int(m.Spec.Replicas) && !lacks(storage)(m)
}

func TestReplicatedAndSingleVolumesFollowTheirPods(t *testing.T) {
	w, ctx := world.OpenForReplicas(t, namespace), t.Context()
	b := w.Backends(suite.Partition.Is)[0]
	w.Provide(b)
	w.Must(w.Cordon(ctx, w.DriveOf(storage), true))
	var volumes []*world.Volume
	for _, replicas := range []string{"1", "2"} {
		parameters := class(b, map[string]string{"replicas": replicas, "node-selector": "", "follow-pod-after": "5s"})
		volumes = append(volumes, w.Bound(w.Request(flow.Claim{Name: "follows-" + replicas, Size: "32Mi"}, parameters)))
	}
	w.Start(storage, volumes...)
	sums := map[*world.Volume]string{}
	for _, v := range volumes {
		sums[v] = w.Write(v)
		w.KeepWriting(v)
	}
	pair := volumes[1]
	w.Await(pair, "has all its replicas", flow.Replicated)
	if slices.ContainsFunc(pair.Mirror.Status.Replicas, func(r v1alpha1.Replica) bool { return r.Node == storage }) {
		t.Fatalf("a replica has gone to a cordoned drive: %+v", pair.Mirror.Status.Replicas)
	}

	for _, v := range volumes {
		_, err := w.WaitEvent(ctx, "PersistentVolumeClaim", v.Claim, v1alpha1.ReasonNoDestination)
		w.Must(err)
	}

	w.Must(w.Cordon(ctx, w.DriveOf(storage), false))
	for _, v := range volumes {
		w.Await(v, "has followed its pod", besideThePod)
		awaitLocalPath(w, v)
		w.MustHave(v, sums[v])
		w.MustHaveEveryWrite(v)
	}
	w.Finish(volumes...)
}

// nodeWithout returns a storage node that has no replica of the volume.
func nodeWithout(v *world.Volume) string {
	nodes := []string{storage, second, third}
	return nodes[slices.IndexFunc(nodes, func(node string) bool { return lacks(node)(v.Mirror) })]
}

// The members of a StatefulSet are spread over the nodes. That preference must not keep a replica from following.
func TestAReplicatedMemberOfAStatefulSetFollowsItsPod(t *testing.T) {
	w := world.OpenForReplicas(t, namespace)
	b := w.Backends(suite.Partition.Is)[0]
	w.Provide(b)
	parameters := w.Encrypted(class(b, map[string]string{"replicas": "2", "node-selector": "", "follow-pod-after": "5s"}))
	var members []*world.Volume
	for _, name := range []string{"data-db-0", "data-db-1", "data-db-2"} {
		v := w.Bound(w.Request(flow.Claim{Name: name, Size: "48Mi"}, parameters))
		w.Await(v, "has all its replicas", flow.Replicated)
		members = append(members, v)
	}
	v := members[0]
	w.Start(nodeWithout(v), v)
	sum := w.Write(v)
	w.KeepWriting(v)
	w.Await(v, "has followed its pod", func(m *v1alpha1.VolumeMirror) bool { return flow.Settled(m) && !lacks(v.Node)(m) })

	w.Part("with fewer replicas, the one beside the pod stays", func(w *world.World) {
		near := v.Mirror.Status.Replicas[slices.IndexFunc(v.Mirror.Status.Replicas, func(r v1alpha1.Replica) bool { return r.Node == v.Node })]
		w.SetReplicas(v, 1)
		if v.Mirror.Status.Replicas[0].UID != near.UID {
			w.T.Errorf("replica %s on %s was removed: %s", near.Name, near.Node, flow.Replicas(v.Mirror))
		}
	})
	w.MustHave(v, sum)
	w.MustHaveEveryWrite(v)
	w.Finish(members...)
}

func TestAMigrationOfAReplicatedVolumeToItsPodCanBeCancelled(t *testing.T) {
	w := world.OpenForReplicas(t, namespace)
	b := w.Backends(suite.Partition.Is)[0]
	w.Provide(b)
	w.Configure("csiNode.rebuildRate=1Mi")
	v := w.Bound(w.Request(flow.Claim{Name: "cancelled", Size: "96Mi"}, class(b, map[string]string{"replicas": "2", "node-selector": "", "follow-pod-after": "1h"})))
	w.Await(v, "has all its replicas", flow.Replicated)
	from := v.Mirror.Status.Replicas[0].Node
	w.Start(nodeWithout(v), v)
	sum := w.Write(v)
	w.In(v.Name, "dd if=/dev/urandom of="+flow.DataDir+"/large bs=1M count=60 conv=fsync 2>&1") // its copy takes a minute

	w.Distort("migrate", "-n", w.Namespace, v.Claim, "--from", from, "--to", v.Node, "--apply", "--wait=false")
	w.Await(v, "is being copied", func(m *v1alpha1.VolumeMirror) bool { return len(m.Status.In(v1alpha1.ReplicaSyncing)) > 0 })
	w.Distort("migrate", "-n", w.Namespace, v.Claim, "--cancel", "--apply")
	w.Await(v, "has settled", flow.Settled)
	if !lacks(v.Node)(v.Mirror) {
		t.Errorf("the cancelled migration went on: %s", flow.Replicas(v.Mirror))
	}
	w.MustHave(v, sum)
	w.Finish(v)
}
