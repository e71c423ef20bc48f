// Package deadnode takes away the nodes of pods, by a loss of power or by a shutdown.
package deadnode

import (
	"context"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const first, second, third = world.Storage, "storage-2", "storage-3"

const podFailover = "podFailover.enabled=true"

// class has a keep-alive that leaves an emulated guest time to authenticate. There is a replica on each of the nodes.
func class(b suite.Backend, filesystem string, nodes ...string) map[string]string {
	all := b.Class("tcp", filesystem)
	all["keep-alive-tmo"], all["replicas"] = "15", strconv.Itoa(len(nodes))
	all["node-selector"] = "kubernetes.io/hostname in (" + strings.Join(nodes, ",") + ")"
	return all
}

func create(w *world.World, b suite.Backend, name string, nodes ...string) *world.Volume {
	w.T.Helper()
	return w.Bound(w.Request(flow.Claim{Name: name, Size: "32Mi"}, class(b, "ext4", nodes...)))
}

// startSet gives the volume a StatefulSet whose pod begins on a node. change may be nil.
func startSet(w *world.World, v *world.Volume, node string, change func(*metav1.ObjectMeta, *corev1.PodSpec)) {
	w.T.Helper()
	pod := v.Pod(v.Claim, node)
	pod.Change = change
	name, err := w.CreateSet(w.T.Context(), pod)
	w.Must(err)
	v.Name = name
	awaitOn(w, v, node)
}

func awaitOn(w *world.World, v *world.Volume, node string) {
	w.T.Helper()
	v.Node = node
	w.Must(w.WaitRunning(w.T.Context(), v.Name, node))
}

func podOf(w *world.World, v *world.Volume) *corev1.Pod {
	w.T.Helper()
	pod := &corev1.Pod{}
	w.Must(client.IgnoreNotFound(w.Client().Get(w.T.Context(), client.ObjectKey{Namespace: w.Namespace, Name: v.Name}, pod)))
	return pod
}

// until waits for a check, which returns what is missing.
func until(w *world.World, what string, missing func() string) {
	w.T.Helper()
	w.Must(w.Eventually(w.T.Context(), what, func(context.Context) (string, error) { return missing(), nil }))
}

// reboot shuts nodes down in order and at once, and starts them when all are off.
func reboot(w *world.World, nodes ...string) {
	w.T.Helper()
	for _, step := range []func(context.Context, string) error{func(ctx context.Context, node string) error {
		took, err := w.Lab.Shutdown(ctx, node, 10*time.Minute)
		w.T.Logf("%s has shut down in %s", node, took.Round(time.Second))
		return err
	}, w.Boot} {
		group, ctx := errgroup.WithContext(w.T.Context())
		for _, node := range nodes {
			group.Go(func() error { return step(ctx, node) })
		}
		w.Must(group.Wait())
	}
}

// removeDrive takes one off the bus, until a rescan or a reboot.
func removeDrive(w *world.World, node, serial string) {
	w.T.Helper()
	w.On(node, "echo 1 >$(dirname $(grep -l "+serial+" /sys/class/nvme/*/serial))/device/remove")
}

func kubectl(w *world.World, args ...string) {
	w.T.Helper()
	w.Must(w.Lab.Kubectl(w.T.Context(), args...))
}
