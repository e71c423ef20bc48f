package volume_test

import (
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/telemetry/metrics"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestADeletedThinVolumeLeavesOnlyItsSnapshots(t *testing.T) {
	w := scenario.NewLVMWorld(t, v1alpha1.VolumeManagerLVMThin)
	scenario.ThinOverwritten(w)
	p := scenario.VolumeOf(w)
	w.Delete(p)
	a := w.Boot()
	a.MustSettle()
	w.Reload(p)
	if _, exported := w.State(p); exported || !v1alpha1.OnlySnapshotsRemain(p) || len(w.Node.LVM.Volumes()) != 1 || p.Status.SnapshotCapacity != scenario.VolumeSize {
		t.Errorf("exported: %t; status %+v; on the drive %+v", exported, p.Status, w.Node.LVM.Volumes())
	}
	if d := audited(a); scenario.Condition(d.Status.Conditions, v1alpha1.ConditionAudited) != "True/Clean" {
		t.Errorf("conditions of the drive: %+v", d.Status.Conditions)
	}
	metrics.Node(metrics.Source{Cache: w.API, Orphans: func() ([]string, bool) { return nil, false }, Sessions: func() map[string]int { return nil }})
	if missing, counted := gathered(w)["distort_agent_exports false"]; missing != 0 || !counted {
		t.Errorf("%v exports count as missing, which fires an alert", missing)
	}
	w.Delete(scenario.LvolSnapshot(w))
	a.MustSettle()
	wantNoProblems(w, scenario.Gone(w))
	if d := audited(a); d.Status.VolumeGroup != nil || scenario.Condition(d.Status.Conditions, v1alpha1.ConditionMediaUsable) != "True/Blank" {
		t.Errorf("the drive without volumes: %+v", d.Status)
	}
}

func TestAThinPoolReportsHowFullItIs(t *testing.T) {
	w := scenario.NewLVMWorld(t, v1alpha1.VolumeManagerLVMThin)
	a, _ := w.Exported()
	for _, step := range []struct {
		ratio   float64
		percent int
		want    string
	}{
		{0, 95, "True/ThinPoolHasSpace"}, {2, 79, "True/ThinPoolHasSpace"}, {2, 80, "False/ThinPoolNearlyFull"},
		{2, 100, "False/ThinPoolFull"}, {2, 10, "True/ThinPoolHasSpace"},
	} {
		scenario.SetStatus(w, w.Node.Device(), func(d *v1alpha1.NVMeDevice) { d.Status.OvercommitRatio = step.ratio })
		w.Node.LVM.Fill(step.percent)
		status := audited(a).Status
		if got := scenario.Condition(status.Conditions, v1alpha1.ConditionThinPoolHealthy); got != step.want || int(status.VolumeGroup.ThinPool.DataPercent) != step.percent {
			t.Errorf("%+v: %s, %+v", step, got, status.VolumeGroup.ThinPool)
		}
	}
	writes := a.Writes()["NVMeDevice/status"]
	if audited(a); a.Writes()["NVMeDevice/status"] != writes {
		t.Error("an unchanged pool was written again")
	}
}

func TestALogicalVolumeWithoutAnObjectIsNamedAndCounted(t *testing.T) {
	w := scenario.NewLVMWorld(t, v1alpha1.VolumeManagerLVM)
	a, p := w.Exported()
	p.Finalizers = nil
	w.Must(w.API.Update(t.Context(), p))
	w.Delete(p)
	other := w.Node.Partition("other", scenario.VolumeSize)
	w.Create(other)
	a.MustSettle()
	w.Delete(other)
	a.MustSettle()
	status := audited(a).Status
	if g := status.VolumeGroup; g == nil || g.OrphanedCapacity != scenario.VolumeSize || scenario.Condition(status.Conditions, v1alpha1.ConditionAudited) != "False/StrangersFound" {
		t.Errorf("status %+v, group %+v", status, g)
	}
}
