package replication

import (
	"context"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestStaleReplicaNeedsAnAdministrator(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-use-replica")
	b := w.Backends(world.OnDrive)[0]
	w.Provide(b)
	ctx, v := t.Context(), create(w, "data", class(b, nil))
	w.Start(world.NodeA, v)
	older := w.Write(v)
	w.Must(w.Lab.PowerOff(ctx, second))
	w.Write(v)
	w.Stop(v)
	w.Must(w.Lab.PowerOff(ctx, first))
	w.PowerOn(second)
	w.Await(v, "has no replica to serve", func(m *v1alpha1.VolumeMirror) bool {
		return meta.IsStatusConditionFalse(m.Status.Conditions, v1alpha1.ConditionExported) && on(m, second).AwaySince == nil
	})
	if on(v.Mirror, second).State != v1alpha1.ReplicaStale || on(v.Mirror, first).State != v1alpha1.ReplicaCurrent {
		t.Fatalf("the replica that has missed a write is trusted: %s", flow.Replicas(v.Mirror))
	}
	if list := w.Distort("use-replica", v.Volume); !strings.Contains(list, "it may lack writes") {
		t.Errorf("the administrator is not told what is lost:\n%s", list)
	}
	w.Distort("use-replica", v.Volume, "--apply", on(v.Mirror, second).Name)
	w.Start(world.NodeB, v)
	w.MustHave(v, older)
	w.PowerOn(first)
	w.MustHeal(v)
	w.Finish(v)
}

// The node of a replica is given up, and returns with its outdated data after etcd was wiped.
func TestAbandonAndRecover(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-replica-recover")
	b := w.Backends(world.OnDrive)[0]
	w.Provide(b)
	ctx, anywhere := t.Context(), class(b, map[string]string{"node-selector": ""})
	v := create(w, "data", anywhere)
	if list := w.Distort("prune"); strings.Contains(list, v.Volume) {
		t.Errorf("a replica counts as a volume that nobody uses:\n%s", list)
	}
	w.Start(world.NodeA, v)
	w.Write(v)
	lost, kept := v.Mirror.Status.Replicas[0].Node, v.Mirror.Status.Replicas[1].Node
	w.Must(w.Lab.PowerOff(ctx, lost))
	newest := w.Write(v)
	w.Await(v, "misses a replica", func(m *v1alpha1.VolumeMirror) bool { return on(m, lost).AwaySince != nil })
	w.Distort("abandon", lost, "--apply", "--powered-off")
	w.Await(v, "has a new replica", func(m *v1alpha1.VolumeMirror) bool { return flow.Replicated(m) && on(m, lost).Name == "" })
	w.Stop(v)
	w.PowerOn(lost)

	w.Must(w.Lab.Rebuild(ctx))
	w.Must(w.EnsureNamespace(ctx))
	suite.Upgrade(t, w.Lab, install.Chart{})
	w.Must(w.ClaimDrives(ctx, []string{w.DriveOf(first), w.DriveOf(second), w.DriveOf(third)}))
	w.Must(w.Eventually(ctx, "recover lists three replicas", func(context.Context) (string, error) {
		if list := w.Distort("recover", "--output=json"); strings.Count(list, "it is a replica") != 3 {
			return list, nil
		}
		return "", nil
	}))
	w.Distort("recover", "--apply")
	w.Await(v, "lists its replicas", func(m *v1alpha1.VolumeMirror) bool { return len(m.Status.Replicas) == 3 && on(m, kept).Name != "" })
	var volumes corev1.PersistentVolumeList
	if w.Must(w.Client().List(ctx, &volumes)); len(volumes.Items) != 1 || len(v.Mirror.Status.In(v1alpha1.ReplicaCurrent)) > 0 {
		t.Fatalf("there are %d PersistentVolumes, and the replicas are: %s", len(volumes.Items), flow.Replicas(v.Mirror))
	}
	w.Distort("use-replica", v.Volume, "--apply", on(v.Mirror, kept).Name)
	w.Request(flow.Claim{Name: v.Claim, Size: "32Mi"}, anywhere)
	w.Start(world.NodeB, v)
	w.MustHave(v, newest)
	w.MustHeal(v)
	w.Must(w.Client().Patch(ctx, &volumes.Items[0], client.RawPatch(client.Merge.Type(), []byte(`{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}`))))
	w.Finish(v)
}
