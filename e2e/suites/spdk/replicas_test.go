package spdk

import (
	"maps"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// second is a storage node whose drives lose what they have cached when its power is cut.
const second = "storage-2"

// mirrors are volumes under the workload, with the checksums of their files.
type mirrors map[*world.Volume]string

// One test has all steps, because the targets take minutes to start.
func TestReplicatedVolumesAndMigrations(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-spdk-replicas")
	w.NeedSPDK()
	w.StartSPDK(append([]string{"spdk.tcpPort=4440", "spdk.rdmaPort=4441"}, external...)...)
	w.Provide(suite.SPDK)
	two := labels.Set{"replicas": "2", "node-selector": "kubernetes.io/hostname in (" + storage + "," + second + ")"}
	thick := create(w, "thick", "32Mi", labels.Merge(parameters("tcp", "ext4"), two))
	thin := create(w, "thin", "32Mi", labels.Merge(parameters("rdma", "ext4"), labels.Merge(two, labels.Set{"thin-provision": "true"})))
	m := mirrors{}
	m.start(w, nodeA, thick, thin)
	mustBeOn(w, v1alpha1.BackendSPDK, thick, thin)
	m.cutPower(w)
	m.migrate(w, thick, thin)
}

// create gives the volume a keep-alive that leaves an emulated guest time to authenticate.
func create(w *world.World, name, size string, class labels.Set) *world.Volume {
	w.T.Helper()
	return w.Bound(w.Request(flow.Claim{Name: name, Size: size}, labels.Merge(class, labels.Set{"keep-alive-tmo": "15"})))
}

func (m mirrors) start(w *world.World, node string, volumes ...*world.Volume) {
	w.T.Helper()
	w.Start(node, volumes...)
	for _, v := range volumes {
		m[v] = w.Write(v)
	}
	w.RunWorkload(volumes...)
}

func (m mirrors) mustServe(w *world.World, volumes ...*world.Volume) {
	w.T.Helper()
	for _, v := range volumes {
		w.MustWriteOn(v)
		w.MustHave(v, m[v])
		w.MustHaveEveryWrite(v)
	}
}

func (m mirrors) cutPower(w *world.World) {
	volumes := slices.Collect(maps.Keys(m))
	w.Part("the pods go on without a replica's node", func(w *world.World) {
		w.Must(w.Lab.PowerOff(w.T.Context(), second))
		m.mustServe(w, volumes...)
		for _, v := range volumes {
			m[v] = w.Write(v)
			w.Await(v, "has one current replica", func(mirror *v1alpha1.VolumeMirror) bool {
				current := mirror.Status.In(v1alpha1.ReplicaCurrent)
				return len(current) == 1 && current[0].Node == storage
			})
		}
	})
	w.Part("its replicas are rebuilt, and equal the others", func(w *world.World) {
		w.PowerOn(second)
		w.MustHeal(volumes...)
		m.mustServe(w, volumes...)
	})
}

// migrate ends with all volumes on partitions, where their filesystems can be checked, and removes them.
func (m mirrors) migrate(w *world.World, replicated ...*world.Volume) {
	w.Provide(suite.Partition)
	// SPDK rounds this size up, and a partition does not.
	single := create(w, "single", "33Mi", suite.Partition.Class("tcp", "ext4"))
	m.start(w, nodeB, single)
	move := func(w *world.World, backend string, target v1alpha1.TargetBackend, volumes ...*world.Volume) {
		for _, v := range volumes {
			w.Distort("migrate", "-n", w.Namespace, v.Claim, "--backend", backend, "--apply", "--wait=false")
		}
		for _, v := range volumes {
			w.Await(v, "has migrated", flow.Settled)
		}
		mustBeOn(w, target, volumes...)
		m.mustServe(w, volumes...)
	}
	w.Part("a partition migrates to SPDK", func(w *world.World) { move(w, "spdk", v1alpha1.BackendSPDK, single) })
	all := append([]*world.Volume{single}, replicated...)
	w.Part("all volumes migrate from SPDK to partitions", func(w *world.World) {
		move(w, "partition", v1alpha1.BackendKernel, all...)
		w.MustHeal(replicated...)
	})
	w.Finish(all...)
	w.StopSPDK()
}

// mustBeOn checks that each replica of the volumes has this target.
func mustBeOn(w *world.World, target v1alpha1.TargetBackend, volumes ...*world.Volume) {
	w.T.Helper()
	for _, v := range volumes {
		for _, r := range v.Mirror.Status.Replicas {
			p := &v1alpha1.NVMePartition{}
			w.Must(w.Client().Get(w.T.Context(), client.ObjectKey{Namespace: v1alpha1.DefaultNamespace, Name: r.Name}, p))
			if p.Spec.TargetBackend != target {
				w.T.Fatalf("the replica of %s on %s has the target %s, want %s", v.Claim, r.Node, p.Spec.TargetBackend, target)
			}
		}
	}
}
