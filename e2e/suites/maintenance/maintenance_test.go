// Package maintenance migrates volumes, empties drives and drains nodes under pods that write, on three storage nodes.
package maintenance

import (
	"cmp"
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const first, second, third = world.Storage, "storage-2", "storage-3"

// class is that of partitions. Its keep-alive leaves an emulated guest time to authenticate.
func class(more map[string]string) map[string]string {
	return labels.Merge(labels.Set{"transport": "tcp", "keep-alive-tmo": "15"}, more)
}

// onFirst creates volumes on the first drive of the first node.
func onFirst(w *world.World, class map[string]string, claims ...flow.Claim) (all []*world.Volume) {
	w.T.Helper()
	cordon := func(on bool) {
		w.Must(errors.Join(w.Cordon(w.T.Context(), w.DriveOf(second), on), w.Cordon(w.T.Context(), w.DriveOf(third), on)))
	}
	cordon(true)
	for _, claim := range claims {
		claim.Size = cmp.Or(claim.Size, "32Mi")
		all = append(all, w.Bound(w.Request(claim, class)))
	}
	cordon(false)
	return all
}

// write begins to write, and returns a check that no write has failed and that the device has them all.
func write(w *world.World, v *world.Volume) (check func(*world.World)) {
	w.T.Helper()
	sum := w.Write(v)
	w.RunWorkload(v)
	return func(w *world.World) {
		w.T.Helper()
		w.MustWriteOn(v)
		w.MustHave(v, sum)
		w.MustHaveEveryWrite(v)
	}
}

func migrate(w *world.World, v *world.Volume, flags ...string) string {
	w.T.Helper()
	return w.Distort(append([]string{"migrate", "-n", w.Namespace, v.Claim, "--apply"}, flags...)...)
}

func awaitMigrating(w *world.World, v *world.Volume, reason string) {
	w.T.Helper()
	w.Await(v, "is "+reason, func(m *v1alpha1.VolumeMirror) bool {
		c := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionMigrating)
		return c != nil && c.Reason == reason && c.ObservedGeneration == m.Generation
	})
}

// mustSettleOn waits for the end of a migration, and checks where the only replica is.
func mustSettleOn(w *world.World, v *world.Volume, nodes ...string) {
	w.T.Helper()
	if w.Await(v, "has migrated", flow.Settled); len(v.Mirror.Status.Replicas) != 1 || !slices.Contains(nodes, v.Mirror.Status.Replicas[0].Node) {
		w.T.Fatalf("%s should be on one of %v: %s", v.Claim, nodes, flow.Replicas(v.Mirror))
	}
}
