package upkeep

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// wantMetrics waits until the manager's metrics contain these texts.
func wantMetrics(w *world.World, texts ...string) {
	w.T.Helper()
	w.Must(w.Eventually(w.T.Context(), "the manager has the metrics", func(ctx context.Context) (string, error) {
		var pods corev1.PodList
		err := w.Client().List(ctx, &pods, client.InNamespace(v1alpha1.DefaultNamespace), client.MatchingLabels{"app.kubernetes.io/component": "manager"})
		if err != nil || len(pods.Items) != 1 {
			return fmt.Sprintf("it has %d pods", len(pods.Items)), err
		}
		got := w.On(pods.Items[0].Spec.NodeName, "busybox wget -qO- http://"+pods.Items[0].Status.PodIP+":8080/metrics")
		for _, text := range texts {
			if !strings.Contains(got, text) {
				return "they lack " + text, nil
			}
		}
		return "", nil
	}))
}

func TestADegradedPoolServesAndIsChosenLast(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-degraded")
	w.Configure("metrics.enabled=true", "agent.nfs=true")
	w.Provide(suite.Zvol)
	create := func(name, size, nodes string) *world.Volume {
		class := suite.Zvol.Class("tcp", "ext4")
		class["node-selector"] = "kubernetes.io/hostname in (" + nodes + ")"
		return w.Bound(w.Request(flow.Claim{Name: name, Size: size}, class))
	}
	awaitHealth := func(degraded bool, sample string) {
		w.Must(w.Eventually(t.Context(), "the StorageNode follows its pool", func(ctx context.Context) (string, error) {
			var owner v1alpha1.StorageNode
			err := w.Client().Get(ctx, client.ObjectKey{Name: world.Storage}, &owner)
			if err != nil || meta.IsStatusConditionFalse(owner.Status.Conditions, v1alpha1.ConditionPoolsHealthy) == degraded {
				return "", err
			}
			return fmt.Sprintf("%+v", owner.Status.Pools), nil
		}))
		wantMetrics(w, `distort_manager_pool_degraded{node="storage",pool="tank"} `+sample)
	}
	w.On(world.Storage, `disk=$(zpool list -vHP tank | awk '$1 ~ /^\// {print $1; exit}')
truncate -s $(blockdev --getsize64 $disk) /var/tmp/second; zpool attach -fw tank $disk /var/tmp/second; zpool offline tank /var/tmp/second`)
	pinned := create("pinned", "32Mi", world.Storage)
	awaitHealth(true, "1")

	// Afterwards the degraded pool has more free space.
	large := create("large", "1Gi", "storage-2")
	free := create("free", "32Mi", "storage,storage-2")
	if node := free.Pooled.Spec.OwnerNode; node != "storage-2" {
		t.Errorf("a volume that a healthy pool can take is on node %s", node)
	}
	last := create("last", "32Mi", world.Storage)
	w.Start(world.NodeA, last)
	w.MustHave(last, w.Write(last))

	w.On(world.Storage, "zpool detach tank /var/tmp/second; rm /var/tmp/second")
	w.Remove(pinned)
	awaitHealth(false, "0")
	w.Finish(large, free, last)
}
