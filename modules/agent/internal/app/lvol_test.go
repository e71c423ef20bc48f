package app_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	ctrlmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/distort-io/distort/modules/agent/internal/metrics"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

func (w *world) check(problems []string) {
	w.t.Helper()
	for _, problem := range problems {
		w.t.Error(problem)
	}
}

// A snapshot outlives the claim of its volume, which waits for it and keeps the drive.
func TestALogicalVolumeIsRestoredAfterItWasDeleted(t *testing.T) {
	w := newSPDKWorld(t)
	overwritten(w)
	detach(w)
	p := volumeOf(w)
	w.delete(p)
	w.boot().mustSettle()
	w.reload(p)
	got, says := condition(p.Status.Conditions, v1alpha1.ConditionExported), message(p.Status.Conditions, v1alpha1.ConditionExported)
	if _, exported := w.state(p); exported || got != "False/HasDependants" || !strings.Contains(says, "snap-1") {
		t.Errorf("exported: %t, %s: %s", exported, got, says)
	}

	w.node.Reboot()
	a := w.boot()
	a.mustSettle()
	if d := a.audited(); condition(d.Status.Conditions, v1alpha1.ConditionMediaUsable) != "True/OwnLabel" {
		t.Errorf("nothing would be placed on the drive: %+v", d.Status.Conditions)
	}
	w.create(lvolRestored(w))
	w.delete(lvolSnapshot(w))
	a.mustSettle()
	w.check(slices.Concat(holds(lvolRestored, "before")(w), w.leaks(), w.unfinished()))
	w.delete(lvolRestored(w))
	a.mustSettle()
	w.check(gone(w))
}

// audited is the drive after a look at the node.
func (a *agent) audited() *v1alpha1.NVMeDevice {
	w := a.world
	w.t.Helper()
	_, err := a.reporter.Reconcile(w.t.Context(), requestOf(w.node.StorageNode()))
	w.must(err)
	d := w.node.Device()
	w.reload(d)
	return d
}

// SPDK itself would make all of these, and fail the writes of hosts later.
func TestAStoreNeverPromisesMoreThanItHas(t *testing.T) {
	const third = 360 * mib // and a bit
	w := newSPDKWorld(t)
	thin := func(name string) *v1alpha1.NVMePartition {
		p := w.node.Partition(name, third)
		p.Spec.TargetOptions = &v1alpha1.TargetOptions{Thin: true}
		return p
	}
	a := w.boot()
	refused := func(p *v1alpha1.NVMePartition) {
		t.Helper()
		w.create(p)
		_ = a.settle()
		if w.reload(p); condition(p.Status.Conditions, v1alpha1.ConditionProvisioned) != "False/NoSpace" {
			t.Errorf("%s: %+v", p.Name, p.Status.Conditions)
		}
		w.delete(p)
		a.mustSettle()
	}
	w.create(thin("pvc-1"))
	a.mustSettle()
	if !w.lvol(volumeOf(w)).Thin {
		t.Error("the volume is not thin")
	}
	clone := lvolCopied(w)
	clone.Spec.Size = third
	refused(clone) // it would fit, but not beside the snapshot that it is made by

	w.create(lvolSnapshot(w))
	a.mustSettle()
	refused(thin("pvc-2"))
	second := w.node.Snapshot("snap-2", volumeOf(w))
	w.create(second)
	grow(w, 2*third)
	_ = a.settle()
	if got, says := w.ready(second); got != "False/NoSpace" || !strings.Contains(says, fmt.Sprint(third)) {
		t.Errorf("a second snapshot: %s: %s", got, says)
	}
	p := volumeOf(w)
	if w.reload(p); condition(p.Status.Conditions, v1alpha1.ConditionResized) != "False/GrowthNoSpace" {
		t.Errorf("a growth: %+v", p.Status.Conditions)
	}
	w.check(slices.Concat(w.leaks(), snapshotsTake(third)(w)))
}

func TestASnapshotYieldsToWhatWasPlaced(t *testing.T) {
	w := newSPDKWorld(t)
	inUse(w)
	s := lvolSnapshot(w)
	w.create(w.node.Partition("pvc-2", driveSize-2*sliceSize))
	w.create(s)
	_, err := w.boot().snapshots.Reconcile(t.Context(), requestOf(s))
	if got, says := w.ready(s); got != "False/NoSpace" {
		t.Errorf("%s: %s (%v)", got, says, err)
	}
}

func TestALostSnapshotOfSPDKIsNamedAndNeverTakenAnew(t *testing.T) {
	w := newSPDKWorld(t)
	overwritten(w)
	if d := w.boot().audited(); condition(d.Status.Conditions, v1alpha1.ConditionAudited) != "True/Clean" || d.Status.LargestFreeExtent > driveSize-2*sliceSize {
		t.Errorf("a drive with a snapshot: %+v", d.Status)
	}
	s, r := lvolSnapshot(w), lvolRestored(w)
	w.reload(s)
	w.must(w.node.Lvols().Delete(t.Context(), s.Status.BackendGUID))
	w.create(r)
	a := w.boot()
	_ = a.settle()
	if w.reload(r); condition(r.Status.Conditions, v1alpha1.ConditionProvisioned) != "False/SourceGone" || len(w.node.SPDK.Lvols()) != 1 {
		t.Errorf("restored: %+v, logical volumes %v", r.Status.Conditions, w.node.SPDK.Lvols())
	}
	if says := message(a.audited().Status.Conditions, v1alpha1.ConditionAudited); !strings.Contains(says, "Snapshot snap-1") {
		t.Errorf("the audit says %q", says)
	}
}

// An empty partition must never pass for a copy.
func TestAPartitionOfTheKernelIsNoCopy(t *testing.T) {
	w := newWorld(t)
	p := lvolCopied(w)
	w.create(p)
	_ = w.boot().settle()
	if w.reload(p); condition(p.Status.Conditions, v1alpha1.ConditionProvisioned) != "False/BackendUnsupported" || len(w.node.Slices()) > 0 {
		t.Errorf("%+v, partitions %v", p.Status.Conditions, w.node.Slices())
	}
}

func TestRateLimitsOutliveSPDK(t *testing.T) {
	w := newSPDKWorld(t)
	other := w.node.Partition("pvc-2", sliceSize)
	createVolume(w)
	w.create(other)
	limit(w, someLimits)
	a := w.boot()
	a.mustSettle()
	a.events()

	w.node.SPDK.Restart()
	_, err := a.reconcilePartition(other) // makes all exports again
	w.must(err)
	found, err := a.verifier().Verify(t.Context(), w.slices())
	if err != nil || len(found.Broken) != 1 || !strings.Contains(fmt.Sprint(found.Broken[volumeOf(w).UID]), "rate limits") {
		t.Errorf("the check finds %+v, %v", found, err)
	}
	if writes, events := a.written(a.mustSettle), a.events(); len(writes)+len(events) > 0 {
		t.Errorf("the repair wrote %v and told %v", writes, events)
	}
	w.check(limited(w))

	limit(w, v1alpha1.RateLimits{})
	a.mustSettle()
	if p := volumeOf(w); w.lvol(p).Limits != (lvol.Limits{}) || p.Status.RateLimits != (v1alpha1.RateLimits{}) || len(a.events()) != 1 {
		t.Errorf("limits that were lifted: %+v", p.Status)
	}
}

func TestSessionsAndTrafficAreToldOfEachVolume(t *testing.T) {
	w := newSPDKWorld(t)
	overwritten(w)
	a := w.boot()
	a.mustSettle()
	found, err := a.verifier().Verify(t.Context(), w.slices())
	w.must(err)
	metrics.Node(metrics.Source{
		Cache: w.api, Strangers: func() ([]string, bool) { return nil, false }, Sessions: func() map[string]int { return found.Sessions },
		Traffic: w.node.Lvols().Stats,
	})
	families, err := ctrlmetrics.Registry.Gather()
	w.must(err)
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
	for key, want := range map[string]float64{"distort_agent_volume_sessions": 1, "distort_agent_lvol_operations_total write": 2} {
		if n := got[key+" "+volumeOf(w).Name]; n != want {
			t.Errorf("%s is %v, want %v", key, n, want)
		}
	}
}
