package replication

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestFailover(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-failover")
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
	w.RunWorkload(volumes...)
	w.Part("a healthy volume records nothing but checkpoints", func(w *world.World) {
		v := volumes[0]
		w.Await(v, "has all its replicas", flow.Replicated)
		before := v.Mirror
		w.MustWriteOn(v)
		w.Await(v, "has all its replicas", flow.Replicated)
		if !reflect.DeepEqual(before.Status.Checkpoint, v.Mirror.Status.Checkpoint) {
			before.Status.Checkpoint, before.ResourceVersion = v.Mirror.Status.Checkpoint, v.Mirror.ResourceVersion
		}
		if v.Mirror.ResourceVersion != before.ResourceVersion || !reflect.DeepEqual(before.Status, v.Mirror.Status) {
			w.T.Errorf("it went from %+v to %+v", before, v.Mirror)
		}
	})
	for _, node := range []string{first, second} {
		w.Part("the link to "+node+" is cut", func(w *world.World) {
			heal := w.Cut(world.NodeA, node)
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

func TestADriveFailsOrFills(t *testing.T) {
	w, ctx := world.OpenForReplicas(t, "e2e-replica-drive"), t.Context()
	b := w.Backends(suite.Thin.Is)[0]
	w.Provide(b)
	v := create(w, "data", class(b, nil))
	w.Start(world.NodeA, v)
	w.RunWorkload(v)
	w.Part("a drive is pulled", func(w *world.World) {
		w.Must(w.Lab.Unplug(first, w.DriveOf(first)))
		w.Await(v, "gives a replica up", func(m *v1alpha1.VolumeMirror) bool { return on(m, first).State != v1alpha1.ReplicaCurrent })
		w.MustWriteOn(v)
		w.Must(w.Lab.Plug(first, w.DriveOf(first)))
		w.MustHeal(v)
	})
	w.Part("a thin pool fills", func(w *world.World) {
		w.Must(w.Overcommit(ctx, w.DriveOf(second), 10))
		filler := raw(w, flow.Claim{Name: "filler", Size: "8Gi"}, class(b, map[string]string{"replicas": "", "node-selector": "kubernetes.io/hostname=" + second}))
		w.On(second, "! blkdiscard --zeroout "+filler.Device()+" 2>/dev/null")
		sum := w.Write(v)
		goesOnWithout(w, second, v)
		w.Await(v, "fails a rebuild", func(m *v1alpha1.VolumeMirror) bool { return on(m, second).AwaySince != nil })
		w.MustHave(v, sum)
		w.Remove(filler)
		w.MustHeal(v)
	})
	restart(w, world.NodeB, v)
	w.Finish(v)
}

// Each of the three nodes stores replicas and runs a pod.
func TestANodeDiesWithAPodAReplicaAndTheManager(t *testing.T) {
	w, ctx := world.OpenForReplicas(t, "e2e-converged"), t.Context()
	b := w.Backends(world.OnDrive)[0]
	w.Provide(b)
	nodes, volumes := []string{first, second, third}, []*world.Volume{}
	for _, node := range nodes {
		v := create(w, "on-"+node, class(b, map[string]string{"replicas": "3", "node-selector": ""}))
		w.Start(node, v)
		volumes = append(volumes, v)
	}
	w.Configure("manager.nodeSelector." + strings.ReplaceAll(layout.RoleLabel, ".", `\.`) + "=" + string(layout.Storage))
	var managers corev1.PodList
	w.Must(w.Client().List(ctx, &managers, client.MatchingLabels{"app.kubernetes.io/component": "manager"}))
	dead := managers.Items[0].Spec.NodeName
	w.RunWorkload(volumes...)
	at := slices.Index(nodes, dead)
	moved, others := volumes[at], slices.Delete(slices.Clone(volumes), at, at+1)
	written := map[*world.Volume]int{moved: w.Written(moved)}

	w.Must(w.Lab.PowerOff(ctx, dead))
	goesOnWithout(w, dead, others...) // while no manager runs
	w.Must(w.PutOutOfService(ctx, dead))
	w.Stop(moved)
	resume(w, others[0].Node, written)
	w.PowerOn(dead)
	w.Must(w.PutInService(ctx, dead))
	w.MustHeal(volumes...)
	w.Finish(volumes...)
}
