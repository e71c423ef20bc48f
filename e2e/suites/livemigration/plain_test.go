package livemigration

import (
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Each part has a volume of its name, which two nodes write before it has a mirror.
func TestASharedRawVolumeGetsAMirror(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-live-plain")
	w.Provide(suite.Partition)
	for _, part := range []struct {
		name string
		run  func(*world.World, *users)
	}{
		{"replicas", itGetsReplicas},
		{"migration", itMigratesWhenTheThirdNodeHasLeft},
	} {
		w.Part(part.name, func(w *world.World) {
			u := &users{Volume: create(w, part.name, usersSize, plainClass(suite.Partition))}
			u.join(w, world.NodeA)
			u.join(w, world.NodeB)
			part.run(w, u)
			awaitRelay(w, u.Volume)
			u.mustBeWell(w)

			holder, relayed := u.present[0], u.present[1]
			if !heldBy(u.Mirror, holder.node) {
				holder, relayed = relayed, holder
			}
			u.handOver(w, holder, relayed)
			w.Must(w.Kernels.Check(lab.DeviceError))
			u.remove(w)
		})
	}
	w.Finish()
}

func itGetsReplicas(w *world.World, u *users) {
	w.SetReplicas(u.Volume, 2)
	w.MustHeal(u.Volume)
}

func itMigratesWhenTheThirdNodeHasLeft(w *world.World, u *users) {
	extra := u.join(w, third)
	requestMigration(w, u.Volume)
	saysWhy := func(c metav1.Condition) bool {
		return strings.Contains(c.Message, "3 nodes use the volume, and a mirror serves at most two")
	}
	w.Await(u.Volume, "says why it waits", func(m *v1alpha1.VolumeMirror) bool { return slices.ContainsFunc(m.Status.Conditions, saysWhy) })
	u.mustBeWell(w)
	u.leave(w, extra)
	mustHaveMoved(w, u.Volume)
}

func requestMigration(w *world.World, v *world.Volume) {
	w.T.Helper()
	w.Distort("migrate", "-n", w.Namespace, v.Claim, "--from", v.Partition.Spec.NodeName, "--apply", "--wait=false")
}

// mustHaveMoved waits for the end of a migration, and checks that the only replica is on another node.
func mustHaveMoved(w *world.World, v *world.Volume) {
	w.T.Helper()
	w.Await(v, "has migrated", flow.Settled)
	from := v.Partition.Spec.NodeName
	if now := v.Mirror.Status.Replicas; len(now) != 1 || now[0].Node == from {
		w.T.Fatalf("%s should have left %s: %s", v.Claim, from, flow.Replicas(v.Mirror))
	}
}
