package volume_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	ctrlmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/telemetry/metrics"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

func wantNoProblems(w *scenario.World, problems []string) {
	w.T.Helper()
	for _, problem := range problems {
		w.T.Error(problem)
	}
}

// A snapshot outlives the claim of its volume, which waits for it and keeps the drive.
func TestALogicalVolumeIsRestoredAfterItWasDeleted(t *testing.T) {
	w := scenario.NewSPDKWorld(t)
	scenario.Overwritten(w)
	scenario.Detach(w)
	p := scenario.VolumeOf(w)
	w.Delete(p)
	w.Boot().MustSettle()
	w.Reload(p)
	got, says := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionExported), scenario.Message(p.Status.Conditions, v1alpha1.ConditionExported)
	if _, exported := w.State(p); exported || got != "False/HasDependants" || !strings.Contains(says, "snap-1") {
		t.Errorf("exported: %t, %s: %s", exported, got, says)
	}

	w.Node.Reboot()
	a := w.Boot()
	a.MustSettle()
	if d := audited(a); scenario.Condition(d.Status.Conditions, v1alpha1.ConditionMediaUsable) != "True/OwnLabel" {
		t.Errorf("nothing would be placed on the drive: %+v", d.Status.Conditions)
	}
	w.Create(scenario.LvolRestored(w))
	w.Delete(scenario.LvolSnapshot(w))
	a.MustSettle()
	wantNoProblems(w, slices.Concat(scenario.Holds(scenario.LvolRestored, "before")(w), w.Leaks(), w.Unfinished()))
	w.Delete(scenario.LvolRestored(w))
	a.MustSettle()
	wantNoProblems(w, scenario.Gone(w))
}

// audited is the drive after a scan of the node.
func audited(a *scenario.Agent) *v1alpha1.NVMeDevice {
	w := a.World
	w.T.Helper()
	_, err := a.Reporter.Reconcile(w.T.Context(), scenario.RequestOf(w.Node.StorageNode()))
	w.Must(err)
	d := w.Node.Device()
	w.Reload(d)
	return d
}

// SPDK itself would make all of these, and fail the writes of hosts later.
func TestAStoreNeverPromisesMoreThanItHas(t *testing.T) {
	const third = 360 * scenario.MiB // and a bit
	w := scenario.NewSPDKWorld(t)
	thin := func(name string) *v1alpha1.NVMePartition {
		p := w.Node.Partition(name, third)
		p.Spec.TargetOptions = &v1alpha1.TargetOptions{Thin: true}
		return p
	}
	a := w.Boot()
	refused := func(p *v1alpha1.NVMePartition) {
		t.Helper()
		w.Create(p)
		_ = a.Settle()
		if w.Reload(p); scenario.Condition(p.Status.Conditions, v1alpha1.ConditionProvisioned) != "False/NoSpace" {
			t.Errorf("%s: %+v", p.Name, p.Status.Conditions)
		}
		w.Delete(p)
		a.MustSettle()
	}
	w.Create(thin("pvc-1"))
	a.MustSettle()
	if !w.Lvol(scenario.VolumeOf(w)).Thin {
		t.Error("the volume is not thin")
	}
	clone := scenario.LvolCopied(w)
	clone.Spec.Size = third
	refused(clone) // it would fit, but not beside the snapshot that it is made by

	w.Create(scenario.LvolSnapshot(w))
	a.MustSettle()
	refused(thin("pvc-2"))
	second := w.Node.Snapshot("snap-2", scenario.VolumeOf(w))
	w.Create(second)
	scenario.Grow(w, 2*third)
	_ = a.Settle()
	if got, says := w.Ready(second); got != "False/NoSpace" || !strings.Contains(says, fmt.Sprint(third)) {
		t.Errorf("a second snapshot: %s: %s", got, says)
	}
	p := scenario.VolumeOf(w)
	if w.Reload(p); scenario.Condition(p.Status.Conditions, v1alpha1.ConditionResized) != "False/GrowthNoSpace" {
		t.Errorf("a growth: %+v", p.Status.Conditions)
	}
	wantNoProblems(w, slices.Concat(w.Leaks(), scenario.SnapshotsTake(third)(w)))
}

func TestASnapshotYieldsToWhatWasPlaced(t *testing.T) {
	w := scenario.NewSPDKWorld(t)
	scenario.InUse(w)
	s := scenario.LvolSnapshot(w)
	w.Create(w.Node.Partition("pvc-2", scenario.DriveSize-2*scenario.VolumeSize))
	w.Create(s)
	_, err := w.Boot().Snapshots.Reconcile(t.Context(), scenario.RequestOf(s))
	if got, says := w.Ready(s); got != "False/NoSpace" {
		t.Errorf("%s: %s (%v)", got, says, err)
	}
}

func TestALostSnapshotOfSPDKIsNamedAndNeverTakenAgain(t *testing.T) {
	w := scenario.NewSPDKWorld(t)
	scenario.Overwritten(w)
	if d := audited(w.Boot()); scenario.Condition(d.Status.Conditions, v1alpha1.ConditionAudited) != "True/Clean" || d.Status.LargestFreeExtent > scenario.DriveSize-2*scenario.VolumeSize {
		t.Errorf("a drive with a snapshot: %+v", d.Status)
	}
	s, r := scenario.LvolSnapshot(w), scenario.LvolRestored(w)
	w.Reload(s)
	w.Must(w.Node.Lvols().Delete(t.Context(), s.Status.BackendGUID))
	w.Create(r)
	a := w.Boot()
	_ = a.Settle()
	if w.Reload(r); scenario.Condition(r.Status.Conditions, v1alpha1.ConditionProvisioned) != "False/SourceGone" || len(w.Node.SPDKVolumes()) != 1 {
		t.Errorf("restored: %+v, logical volumes %v", r.Status.Conditions, w.Node.SPDKVolumes())
	}
	if says := scenario.Message(audited(a).Status.Conditions, v1alpha1.ConditionAudited); !strings.Contains(says, "Snapshot snap-1") {
		t.Errorf("the audit says %q", says)
	}
}

// An empty partition must never pass for a copy.
func TestAPartitionOfTheKernelIsNoCopy(t *testing.T) {
	w := scenario.NewWorld(t)
	p := scenario.LvolCopied(w)
	w.Create(p)
	_ = w.Boot().Settle()
	if w.Reload(p); scenario.Condition(p.Status.Conditions, v1alpha1.ConditionProvisioned) != "False/BackendUnsupported" || len(w.Node.VolumeIDs()) > 0 {
		t.Errorf("%+v, partitions %v", p.Status.Conditions, w.Node.VolumeIDs())
	}
}

func TestRateLimitsOutliveSPDK(t *testing.T) {
	w := scenario.NewSPDKWorld(t)
	other := w.Node.Partition("pvc-2", scenario.VolumeSize)
	scenario.CreateVolume(w)
	w.Create(other)
	scenario.Limit(w, scenario.SomeLimits)
	a := w.Boot()
	a.MustSettle()
	a.Events()

	w.Node.SPDK.Restart()
	_, err := a.ReconcilePartition(other) // makes all exports again
	w.Must(err)
	found, err := a.Verifier().Verify(t.Context(), w.AllVolumes())
	if err != nil || len(found.Broken) != 1 || !strings.Contains(fmt.Sprint(found.Broken[scenario.VolumeOf(w).UID]), "rate limits") {
		t.Errorf("the check finds %+v, %v", found, err)
	}
	if writes, events := a.WritesDuring(a.MustSettle), a.Events(); len(writes)+len(events) > 0 {
		t.Errorf("the repair wrote %v and told %v", writes, events)
	}
	wantNoProblems(w, scenario.Limited(w))

	scenario.Limit(w, v1alpha1.RateLimits{})
	a.MustSettle()
	if p := scenario.VolumeOf(w); w.Lvol(p).Limits != (lvol.Limits{}) || p.Status.RateLimits != (v1alpha1.RateLimits{}) || len(a.Events()) != 1 {
		t.Errorf("limits that were lifted: %+v", p.Status)
	}
}

func TestSessionsAndTrafficAreToldOfEachVolume(t *testing.T) {
	w := scenario.NewSPDKWorld(t)
	scenario.Overwritten(w)
	a := w.Boot()
	a.MustSettle()
	found, err := a.Verifier().Verify(t.Context(), w.AllVolumes())
	w.Must(err)
	metrics.Node(metrics.Source{
		Cache: w.API, Orphans: func() ([]string, bool) { return nil, false }, Sessions: func() map[string]int { return found.Sessions },
		Traffic: w.Node.Lvols().Stats,
	})
	got := gathered(w)
	for key, want := range map[string]float64{"distort_agent_volume_sessions": 1, "distort_agent_lvol_operations_total write": 2} {
		if n := got[key+" "+scenario.VolumeOf(w).Name]; n != want {
			t.Errorf("%s is %v, want %v", key, n, want)
		}
	}
}

// gathered are the metrics by name and label values.
func gathered(w *scenario.World) map[string]float64 {
	families, err := ctrlmetrics.Registry.Gather()
	w.Must(err)
	got := map[string]float64{}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			key := f.GetName()
			for _, label := range m.GetLabel() {
				key += " " + label.GetValue()
			}
			got[key] = m.GetCounter().GetValue() + m.GetGauge().GetValue()
		}
	}
	return got
}
