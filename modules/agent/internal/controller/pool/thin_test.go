package pool_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func thin(v *v1alpha1.Volume) { v.Spec.Thin = true }

func TestThinVolumesAndTheirCopiesReserveNothing(t *testing.T) {
	for name, kind := range map[string]func(*v1alpha1.Volume) *v1alpha1.Volume{
		"zvol": func(v *v1alpha1.Volume) *v1alpha1.Volume { return v }, "dataset": scenario.OverNFS,
	} {
		t.Run(name, func(t *testing.T) {
			w, a, v := scenario.ZvolExported(t, thin, func(v *v1alpha1.Volume) { kind(v) })
			clone := kind(scenario.Copied(w))
			clone.Spec.Thin = true
			w.Create(clone)
			scenario.GrowZvol(w, scenario.Larger)
			a.MustSettle()
			if w.Reload(v); v.Status.ActualCapacity != scenario.Larger || !w.Reload(clone) || clone.Status.ActualCapacity != scenario.VolumeSize {
				t.Errorf("statuses %+v and %+v", v.Status, clone.Status)
			}
			for _, call := range w.Changing(0) {
				if strings.Contains(call, "refreservation") || strings.Contains(call, " -V ") && !strings.Contains(call, " -s ") {
					t.Errorf("reserved by %s", call)
				}
			}
			if free, most := w.StorageNode().Status.Pools[0].FreeBytes, int64(scenario.DriveSize-scenario.Larger-scenario.VolumeSize); free > most {
				t.Errorf("%d bytes are free, want at most %d without overcommit", free, most)
			}
		})
	}
}

func TestNothingTakesWhatIsPromisedToThinVolumes(t *testing.T) {
	w, a, thick := scenario.ZvolExported(t)
	large := w.Node.Volume("large", 900*scenario.MiB)
	large.Spec.Thin = true
	w.Create(large)
	a.MustSettle()
	w.Reload(large)
	w.Node.Pools.Fill(large.Status.DatasetPath, 200*scenario.MiB)
	s := scenario.SnapshotOf(w, large)
	w.Create(s)
	scenario.GrowZvol(w, 256*scenario.MiB)
	_ = a.Settle()
	w.MustSay(thick, v1alpha1.ConditionResized, "False/"+v1alpha1.ReasonGrowthNoSpace, "not promised to thin volumes")
	if got, says := w.Ready(s); got != "False/NoSpace" {
		t.Errorf("the snapshot is %s: %s", got, says)
	}
	redeclare(w, func(n *v1alpha1.StorageNode) { n.Spec.OvercommitRatio = 2 })
	a.MustSettle()
	if got, says := w.Ready(s); got != "True/SnapshotTaken" || !w.Reload(thick) || thick.Status.ActualCapacity != 256*scenario.MiB {
		t.Errorf("with overcommit the snapshot is %s: %s, and the volume has %d bytes", got, says, thick.Status.ActualCapacity)
	}
}

// Placement goes by a sample, which may be older than a snapshot or an expansion.
func TestAVolumeThatWasPlacedOnPromisedSpaceWaits(t *testing.T) {
	for name, c := range map[string]struct{ firstThin, thin, clone bool }{
		"the first thin volume": {thin: true},
		"thin beside thin":      {firstThin: true, thin: true},
		"reserved beside thin":  {firstThin: true},
		"a thin clone":          {firstThin: true, thin: true, clone: true},
	} {
		t.Run(name, func(t *testing.T) {
			w, a, _ := scenario.ZvolExported(t)
			first, late := w.Node.Volume("first", 600*scenario.MiB), w.Node.Volume("late", 0)
			if c.clone {
				late = scenario.Copied(w)
			}
			first.Spec.Thin, late.Spec.Thin, late.Spec.Capacity = c.firstThin, c.thin, 600*scenario.MiB
			w.Create(first)
			a.MustSettle()
			w.Create(late)
			_ = a.Settle()
			w.MustSay(late, v1alpha1.ConditionProvisioned, "False/"+v1alpha1.ReasonNoSpace, "not promised to thin volumes")
		})
	}
}

func TestAnOvercommittedPoolWarnsBeforeItIsFull(t *testing.T) {
	w, a, v := scenario.ZvolExported(t, thin)
	redeclare(w, func(n *v1alpha1.StorageNode) { n.Spec.OvercommitRatio = 4 })
	scenario.GrowZvol(w, 2*scenario.DriveSize)
	a.MustSettle()
	for _, step := range []struct {
		percent     int64
		want, event string
	}{
		{79, "True/ThinPoolHasSpace", ""},
		{81, "False/ThinPoolNearlyFull", "Warning ThinPoolNearlyFull"},
		{82, "False/ThinPoolNearlyFull", ""},
		{100, "False/ThinPoolFull", "Warning ThinPoolFull"},
		{10, "True/ThinPoolHasSpace", "Normal ThinPoolHasSpace"},
	} {
		w.Node.Pools.Fill(v.Status.DatasetPath, scenario.DriveSize*step.percent/100)
		a.Events()
		w.Must(a.Pools.Publish(t.Context()))
		st, events := w.StorageNode().Status, a.Events()
		if got := scenario.Condition(st.Conditions, v1alpha1.ConditionThinPoolHealthy); got != step.want || (st.Pools[0].FreeBytes > 0) != strings.HasPrefix(got, "True") {
			t.Errorf("at %d%%: %s with %+v, want %s", step.percent, got, st.Pools[0], step.want)
		}
		if told := slices.ContainsFunc(events, func(e string) bool { return strings.HasPrefix(e, step.event) }); told != (step.event != "") {
			t.Errorf("at %d%%: events %q, want %q", step.percent, events, step.event)
		}
	}
	w.Node.Pools.Fill(v.Status.DatasetPath, scenario.DriveSize*9/10)
	scenario.GrowZvol(w, 2*scenario.DriveSize+4*scenario.MiB)
	_ = a.Settle()
	w.MustSay(v, v1alpha1.ConditionResized, "False/"+v1alpha1.ReasonGrowthNoSpace, "takes nothing new")
}
