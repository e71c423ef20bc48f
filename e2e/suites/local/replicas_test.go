package local

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// throttled counts the paths of NVMe-oF on which the kernel throttles write-back.
const throttled = `for path in /sys/block/nvme*c*n*; do grep -qx tcp $path/device/transport && cat $path/queue/wbt_lat_usec; done | grep -cvx 0 || true`

func lacks(node string) func(*v1alpha1.VolumeMirror) bool {
	return func(m *v1alpha1.VolumeMirror) bool {
		return !slices.ContainsFunc(m.Status.In(v1alpha1.ReplicaCurrent), func(r *v1alpha1.Replica) bool { return r.Node == node })
	}
}

func TestReplicatedReadsStayInThePodsZone(t *testing.T) {
	w, ctx := world.OpenForReplicas(t, namespace), t.Context()
	b := w.Backends(world.Block)[0]
	w.Provide(b)
	v := w.Bound(w.Request(flow.Claim{Name: "zones", Size: "32Mi"}, class(b, map[string]string{"replicas": "2", "node-selector": "kubernetes.io/hostname"})))
	w.Await(v, "has all its replicas", flow.Replicated)
	last := v.Mirror.Status.Replicas[1].Node
	for _, node := range []string{world.NodeA, last} {
		w.Must(w.LabelNode(ctx, node, corev1.LabelTopologyZone, "near"))
	}
	w.Start(world.NodeA, v)
	w.Write(v)
	w.In(v.Name, "dd if="+world.File+" of=/dev/null bs=1M iflag=direct 2>&1")
	w.Await(v, "has all its replicas", flow.Replicated)
	for _, r := range v.Mirror.Status.Replicas {
		if read, _ := w.Transferred(world.NodeA, r); read >= 2<<20 != (r.Node == last) {
			t.Errorf("%d bytes were read from %s, and %s is in the pod's zone", read, r.Node, last)
		}
	}
	for _, node := range []string{world.NodeA, last} {
		w.Must(w.LabelNode(ctx, node, corev1.LabelTopologyZone, ""))
	}
	w.Finish(v)
}

func TestAPodBesideItsReplicatedVolume(t *testing.T) {
	w := world.OpenForReplicas(t, namespace)
	b := w.Backends(suite.Partition.Is)[0]
	w.Provide(b)
	selector := "kubernetes.io/hostname in (" + storage + "," + second + ")"
	v := w.Bound(w.Request(flow.Claim{Name: "replicated", Size: "32Mi"}, class(b, map[string]string{"replicas": "2", "node-selector": selector})))
	w.Start(storage, v)
	sum := w.Write(v)
	w.RunWorkload(v)
	w.Await(v, "has all its replicas", flow.Replicated)
	awaitLocalPath(w, v)
	w.Until("no path throttles the mirror", storage, throttled, "0")
	w.Until("the drive does not throttle the mirror", storage, "cat /sys/block/$(basename "+world.DrivePath(w.DriveOf(storage))+")/queue/wbt_lat_usec", "0")

	w.Part("the other replica is cut off", func(w *world.World) {
		heal := w.Cut(storage, second)
		w.Await(v, "gives a replica up", lacks(second))
		w.MustWriteOn(v)
		awaitLocalPath(w, v)
		heal()
		w.MustHeal(v)
	})
	w.Part("its own drive is pulled", func(w *world.World) {
		w.Must(w.Lab.Unplug(storage, w.DriveOf(storage)))
		w.Await(v, "gives a replica up", lacks(storage))
		w.MustWriteOn(v)
		w.Must(w.Lab.Plug(storage, w.DriveOf(storage)))
		w.MustHeal(v)
		awaitLocalPath(w, v)
	})
	w.MustHave(v, sum)
	w.MustHaveEveryWrite(v)
	w.Remove(v)

	w.Part("a plain volume migrates away and back", func(w *world.World) {
		parameters := class(b, map[string]string{"node-selector": selector})
		v := w.Bound(w.Request(flow.Claim{Name: "plain", Size: "32Mi"}, parameters))
		if v.Partition.Spec.NodeName != storage {
			w.Distort("migrate", v.Volume, "--to", storage, "--apply")
			w.Await(v, "has migrated", flow.Settled)
		}
		w.Start(storage, v)
		sum := w.Write(v)
		w.KeepWriting(v)
		awaitLocalPath(w, v)
		for _, to := range []string{second, storage} {
			w.Distort("migrate", v.Volume, "--to", to, "--apply", "--wait=false")
			w.Await(v, "is on "+to, func(m *v1alpha1.VolumeMirror) bool { return flow.Settled(m) && m.Status.Replicas[0].Node == to })
			w.MustWriteOn(v)
		}
		awaitLocalPath(w, v)
		w.MustHave(v, sum)
		w.MustHaveEveryWrite(v)
		w.Remove(v)
	})
	w.Finish()
}
