package outage

import (
	"context"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// The kernel lets nothing end a process that is inside an unmount, so the old pod is deleted by force.
func TestAPluginIsReplacedWhileItsUnmountIsBlocked(t *testing.T) {
	w := world.Open(t, namespace)
	w.Provide(suite.Partition)
	blocked, other := w.Create(suite.Partition, "blocked", "tcp", "ext4", "64Mi"), w.Create(suite.Partition, "other", "tcp", "ext4", "64Mi")
	queue := blockUnmount(w, blocked)

	w.Start(nodeA, other)
	replacePlugin(w, nodeA, client.GracePeriodSeconds(0))
	w.Stop(other)
	w.On(nodeA, "dmsetup resume "+queue)
	w.Stop(blocked)
	w.Start(nodeB, blocked)
	if got := w.In(blocked.Name, "xargs <"+world.File); got != "begun finished" {
		t.Errorf("the file has %q", got)
	}
	w.Finish(blocked, other)
}

// The unmount of the killed plugin waits for a reconnect, which only the next plugin can make.
func TestAKilledPluginWhoseUnmountNeedsAPluginIsReplaced(t *testing.T) {
	w := world.Open(t, namespace)
	w.Provide(suite.Partition)
	blocked, other := w.Create(suite.Partition, "blocked", "tcp", "ext4", "64Mi"), w.Create(suite.Partition, "other", "tcp", "ext4", "64Mi")
	w.Start(nodeA, other)
	queue := blockUnmount(w, blocked)
	w.On(nodeA, "pkill -9 -x distort-csi")
	w.On(nodeA, "for c in /sys/class/nvme/*/delete_controller; do echo 1 >$c; done; dmsetup resume "+queue)

	sum := w.Write(other)
	w.Stop(blocked)
	w.Start(nodeB, blocked)
	if got := w.In(blocked.Name, "xargs <"+world.File); got != "begun finished" {
		t.Errorf("the file has %q", got)
	}
	w.MustHave(other, sum)
	w.Finish(blocked, other)
}

// blockUnmount starts and deletes a pod. It returns the name of the suspended queue for which the plugin's unmount waits.
func blockUnmount(w *world.World, blocked *world.Volume) (queue string) {
	w.T.Helper()
	w.Start(nodeA, blocked)
	w.In(blocked.Name, "echo begun | dd of="+world.File+" conv=fsync 2>/dev/null")
	settleJournals(w, nodeA)
	// The disk below a suspended queue still answers, as it does until just before an outage.
	queue = w.On(nodeA, "grep -h ^distort-queue-"+string(blocked.Partition.UID)+" /sys/block/dm-*/dm/name")
	w.On(nodeA, "dmsetup suspend --nolockfs --noflush "+queue)
	w.In(blocked.Name, "echo finished >>"+world.File)
	w.Must(w.Client().Delete(w.T.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: blocked.Name}}))
	w.Until("the unmount is blocked", nodeA, "for p in $(pgrep -x distort-csi); do grep -ls cleanup_mnt /proc/$p/task/*/stack || true; done | wc -l", "1")
	return queue
}

// replacePlugin deletes the pod of a node's plugin, and waits until its successor is ready.
func replacePlugin(w *world.World, node string, options ...client.DeleteOption) {
	w.T.Helper()
	var old *corev1.Pod
	w.Must(w.Eventually(w.T.Context(), "the plugin of "+node+" is replaced", func(ctx context.Context) (string, error) {
		var pods corev1.PodList
		err := w.Client().List(ctx, &pods, client.InNamespace(v1alpha1.DefaultNamespace),
			client.MatchingFields{"spec.nodeName": node}, client.MatchingLabels{"app.kubernetes.io/component": "csi-node"})
		switch {
		case err != nil || len(pods.Items) != 1:
			return fmt.Sprintf("%d pods", len(pods.Items)), err
		case old == nil:
			old = &pods.Items[0]
			return "it is being deleted", w.Client().Delete(ctx, old, options...)
		case pods.Items[0].UID == old.UID || !flow.PodReady(&pods.Items[0]):
			return pods.Items[0].Name + " is not a ready successor", nil
		}
		return "", nil
	}))
}
