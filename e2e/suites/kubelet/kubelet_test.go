// Package kubelet tests what needs the real kubelet and container runtime, beside the main job.
package kubelet

import (
	"context"
	"fmt"
	"strconv"
	"testing"

	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func open(t *testing.T) *world.World {
	w := world.Open(t, "e2e-kubelet")
	w.Claim(layout.Drives()[0])
	return w
}

// The driver has no memory but sysfs, its records and the mount table. A second
// pod has it publish what an earlier process staged.
func TestAVolumeInUseOutlivesDriverAndKubelet(t *testing.T) {
	w := open(t)
	v := w.Create(suite.Partition, "outlives", "rdma", "ext4", "64Mi")
	w.Start(world.NodeA, v)
	for _, program := range []string{"distort-csi", "kubelet"} {
		w.Must(w.Kill(t.Context(), program))
	}
	second := *v
	second.Name += "-2"
	w.Start(world.NodeA, &second)
	w.MustHave(&second, w.Write(v))
	w.Must(w.DeletePod(t.Context(), second.Name))
	w.Finish(v)
}

func TestAVolumeBelongsToTheGroupOfItsPod(t *testing.T) {
	const user = 2000
	w := open(t)
	v := w.Create(suite.Partition, "owned", "tcp", "ext4", "64Mi")
	pod := v.Pod(v.Name, world.NodeA)
	pod.User = user
	_, err := w.StartPod(t.Context(), pod)
	w.Must(err)
	w.Write(v)
	if got := w.In(v.Name, "stat -c %g "+flow.DataDir); got != strconv.Itoa(user) {
		t.Errorf("the volume belongs to group %s, want %d", got, user)
	}
	w.Finish(v)
}

// The scheduler does not place a pod on a node that has as many volumes as the chart
// says, and does when one of them has gone.
func TestANodeTakesAsManyVolumesAsTheChartSays(t *testing.T) {
	w, ctx := open(t), t.Context()
	takes := func(most int32) {
		t.Helper()
		w.Must(w.Eventually(ctx, fmt.Sprintf("%s takes %d volumes", world.NodeA, most), func(ctx context.Context) (string, error) {
			n := &storagev1.CSINode{}
			if err := w.Client().Get(ctx, client.ObjectKey{Name: world.NodeA}, n); err != nil {
				return "", err
			}
			for _, d := range n.Spec.Drivers {
				if d.Name == v1alpha1.DriverName && d.Allocatable != nil && d.Allocatable.Count != nil && *d.Allocatable.Count == most {
					return "", nil
				}
			}
			return fmt.Sprintf("CSINode has %v", n.Spec.Drivers), nil
		}))
	}
	w.Configure("csiNode.maxVolumes=1")
	takes(1)
	first, second := w.Create(suite.Partition, "limit-1", "tcp", "ext4", "64Mi"), w.Create(suite.Partition, "limit-2", "tcp", "ext4", "64Mi")
	w.Start(world.NodeA, first)
	w.Must(w.CreatePod(ctx, second.Pod(second.Name, world.NodeA)))
	_, err := w.WaitEvent(ctx, "Pod", second.Name, "FailedScheduling", "max volume count")
	w.Must(err)
	w.Remove(first)
	w.Must(w.WaitRunning(ctx, second.Name, world.NodeA))
	w.Finish(second)
	takes(128)
}
