package maintenance

import (
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAReleasedPartitionBecomesAReplicatedThinVolume(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-convert")
	release, needsGuard := suite.Release(t), w.NeedsGuard(world.NodeA)
	lacksGuard := needsGuard && !release.HasGuards()
	suite.InstallReleased(t, w.Lab, w.Flow, nil)
	w.Provide(suite.Partition)
	v := onFirst(w, class(nil), flow.Claim{Name: "old"})[0]
	w.Start(world.NodeA, v)
	sum := w.Write(v)
	w.KeepWriting(v)
	if !lacksGuard {
		w.AddWorkload(v) // which sends misaligned buffers
	}
	w.EnableSnapshots() // which upgrades

	migrate(w, v, "--backend", "lvm-thin", "--wait=false")
	if lacksGuard {
		awaitEvent(w, v, "PodRestartNeeded", world.NodeA, "not aligned")
	}
	if lacksGuard || !release.HasMirrors() {
		awaitEvent(w, v, v1alpha1.ReasonRestartRequired)
	} else {
		mustSettleOn(w, v, second, third)
	}
	w.MustWriteOn(v)
	w.MustHave(v, sum)
	w.MustHaveEveryWrite(v)

	sum = w.Write(v)
	w.Must(w.DeletePod(t.Context(), v.Name))
	w.Start(world.NodeA, v)
	mustSettleOn(w, v, second, third)
	w.MustSurviveMisalignedBuffers(v)
	if devices := w.On(world.NodeA, "dmsetup ls"); strings.Contains(devices, "distort-guard-") != needsGuard {
		t.Errorf("the kernel needs a guard: %t. The node has:\n%s", needsGuard, devices)
	}
	w.SetReplicas(v, 2)
	w.MustHeal(v)
	w.MustHave(v, sum)
	w.MustHaveEveryWrite(v)

	w.Snapshot("thin", v)
	restored := w.Bound(w.Request(flow.Claim{Name: "restored", Size: "32Mi", From: flow.FromSnapshot("thin")}, class(map[string]string{"volume-manager": "lvm-thin"})))
	w.Start(world.NodeB, restored)
	w.MustHave(restored, sum)
	w.Must(w.DeleteSnapshot(t.Context(), "thin"))
	w.Finish(v, restored)
}

func awaitEvent(w *world.World, v *world.Volume, reason string, words ...string) {
	w.T.Helper()
	_, err := w.WaitEvent(w.T.Context(), "PersistentVolumeClaim", v.Claim, reason, words...)
	w.Must(err)
}
