package restore

import (
	"context"
	"errors"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAnOlderEtcdWithReplicatedVolumes(t *testing.T) {
	w, ctx := world.OpenForReplicas(t, "e2e-etcd"), t.Context()
	b := suite.Partition
	w.Provide(b)
	class := b.Class("tcp", "ext4")
	class["replicas"] = "2"
	mirrored := w.Bound(w.Request(flow.Claim{Name: "mirrored", Size: "32Mi"}, class))
	moved, blank := w.Create(b, "moved", "tcp", "ext4", "32Mi"), w.Create(b, "blank", "tcp", "ext4", "32Mi")
	w.Start(world.NodeA, moved)
	ended, snapshot := w.Attachment(moved), t.TempDir()
	w.Must(w.Lab.SnapshotEtcd(snapshot))

	t.Log("after the snapshot a pod moves, volumes are formatted, one is expanded, and a replica becomes stale")
	w.Stop(moved)
	w.Start(world.NodeB, moved, blank, mirrored)
	w.Must(w.GrowClaim(ctx, blank.Claim, "64Mi"))
	sums := map[*world.Volume]string{moved: w.Write(moved), blank: w.Write(blank)}
	stale, current := mirrored.Mirror.Status.Replicas[0], mirrored.Mirror.Status.Replicas[1]
	w.Must(w.Lab.PowerOff(ctx, stale.Node))
	sums[mirrored] = w.Write(mirrored)
	w.Until("the other node knows that", current.Node, "grep -rl aheadSince /var/lib/distort | grep -c "+string(current.UID)+" || true", "1")

	w.Must(w.Lab.RestoreEtcd(ctx, snapshot))
	w.Must(w.Eventually(ctx, "the attachment that had ended is deleted", func(ctx context.Context) (string, error) {
		if admitted := w.On(ended.Spec.TargetNode, "ls /sys/kernel/config/nvmet/subsystems/*/allowed_hosts || true"); strings.Contains(admitted, ended.Status.HostNQN) {
			return "", errors.New("its host is admitted again")
		}
		now := &v1alpha1.NVMeVolumeAttachment{}
		if err := w.Client().Get(ctx, client.ObjectKeyFromObject(ended), now); now.UID != ended.UID {
			return "", client.IgnoreNotFound(err)
		}
		return "it exists", nil
	}))
	w.Await(mirrored, "has no current replica, and names the latest", func(m *v1alpha1.VolumeMirror) bool {
		return len(m.Status.In(v1alpha1.ReplicaCurrent)) == 0 && strings.Contains(m.Status.Replica(current.Name).Message, "was current at")
	})
	w.Distort("use-replica", mirrored.Volume, "--apply", current.Name)
	w.Stop(moved)
	w.Start(world.NodeA, moved, blank, mirrored)
	for v, sum := range sums {
		w.MustHave(v, sum)
	}
	w.MustHeal(mirrored)
	w.Finish(moved, blank, mirrored)
}
