package deadnode

import (
	"strings"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func optOut(m *metav1.ObjectMeta, _ *corev1.PodSpec) {
	m.Annotations = map[string]string{v1alpha1.PodFailoverAnnotation: "false"}
}

// The controllers run on the two consumers, and their leaders are on the one that dies.
func TestPodsMoveByThemselvesOrByHand(t *testing.T) {
	w, ctx := world.OpenForReplicas(t, "e2e-pods"), t.Context()
	const onConsumers = `.nodeSelector.lab\.distort\.io/role=consumer`
	w.Configure(podFailover, "manager"+onConsumers, "csiController"+onConsumers)
	kubectl(w, "delete", "pod", "-n", v1alpha1.DefaultNamespace, "-l", "app.kubernetes.io/component in (manager,csi-controller)", "--field-selector", "spec.nodeName="+world.NodeB)
	w.Must(w.WaitLeaders(ctx))
	w.Provide(suite.Thin)
	moved, annotated, forced := create(w, suite.Thin, "moved", third), create(w, suite.Thin, "annotated", first, second), create(w, suite.Thin, "forced", first)
	sums := map[*world.Volume]string{}
	for v, change := range map[*world.Volume]func(*metav1.ObjectMeta, *corev1.PodSpec){moved: nil, annotated: optOut, forced: optOut} {
		startSet(w, v, world.NodeA, change)
		sums[v] = w.Write(v)
	}
	for _, name := range []string{"distort-manager", "external-attacher-leader-storage-distort-io"} {
		if node := leaderOf(w, name); node != world.NodeA {
			t.Fatalf("the holder of Lease %s is on %s", name, node)
		}
	}

	powerOn := cutPower(w, world.NodeA)
	awaitOn(w, moved, world.NodeB)
	for _, v := range []*world.Volume{annotated, forced} {
		_, err := w.WaitEvent(ctx, "Pod", v.Name, "PodFailoverSkipped", "opted out")
		w.Must(err)
	}
	kubectl(w, "annotate", "volumemirror", annotated.Volume, v1alpha1.ForceDetachAnnotation+"="+world.NodeA)
	kubectl(w, "delete", "pod", "-n", w.Namespace, annotated.Name, "--force")
	w.Distort("force-detach", "-n", w.Namespace, forced.Claim, "--apply")
	for v, sum := range sums {
		awaitOn(w, v, world.NodeB)
		w.MustHave(v, sum)
	}

	w.Part("a pod is restarted when its thin volume has lost its power", func(w *world.World) {
		old := podOf(w, moved).UID
		cutPower(w, third)()
		until(w, "the pod is replaced", func() string {
			if pod := podOf(w, moved); pod.UID == old || !flow.PodReady(pod) {
				return "it is the old one, or not ready"
			}
			return ""
		})
		w.MustHave(moved, sums[moved])
		w.Write(moved)
	})
	powerOn()

	w.Part("a pod on a dead drive ends", func(w *world.World) {
		w.KeepWriting(moved)
		removeDrive(w, third, w.DriveOf(third))
		kubectl(w, "delete", "statefulset", "-n", w.Namespace, "--all", "--wait=false")
		w.Distort("force-detach", "-n", w.Namespace, moved.Claim, "--apply")
		w.Stop(moved)
		w.On(third, "echo 1 >/sys/bus/pci/rescan")
	})
	w.Finish(moved, annotated, forced)
}

// leaderOf returns the node of the pod that holds a Lease.
func leaderOf(w *world.World, name string) string {
	lease, pod := &coordinationv1.Lease{}, &corev1.Pod{}
	w.Must(w.Client().Get(w.T.Context(), client.ObjectKey{Namespace: v1alpha1.DefaultNamespace, Name: name}, lease))
	holder, _, _ := strings.Cut(ptr.Deref(lease.Spec.HolderIdentity, ""), "_")
	w.Must(w.Client().Get(w.T.Context(), client.ObjectKey{Namespace: lease.Namespace, Name: holder}, pod))
	return pod.Spec.NodeName
}
