package pool_test

import (
	"slices"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// reconcile runs the reporter once, and reports whether it listed the volumes of the pool.
func reconcile(w *scenario.World, a *scenario.Agent) (listed bool, again time.Duration) {
	w.T.Helper()
	from := w.Calls()
	result, err := a.Pools.Reconcile(w.T.Context(), scenario.RequestOf(w.StorageNode()))
	w.Must(err)
	return slices.ContainsFunc(w.Node.Pools.Runner().Calls()[from:], func(c command.Cmd) bool { return slices.Contains(c.Args, "-r") }), result.RequeueAfter
}

func TestASampleBetweenAuditsListsNoVolume(t *testing.T) {
	w, a, _ := scenario.ZvolExported(t)
	now := a.Pools.Now()
	a.Pools.Now, a.Pools.Delay = func() time.Time { return now }, func() time.Duration { return time.Minute }
	w.Must(a.Pools.Publish(t.Context()))
	before := w.StorageNode().Status.Pools[0]

	_, err := w.Node.Pools.Runner().Run(t.Context(), command.New("zfs", "create", "-V", "64M", "tank/distort/block/stray"))
	w.Must(err)
	now = now.Add(20 * time.Second)
	if listed, again := reconcile(w, a); listed || again != 40*time.Second {
		t.Errorf("listed: %v, and again after %s; want the audit to stay due in 40 s", listed, again)
	}
	st := w.StorageNode().Status
	if p := st.Pools[0]; p.FreeBytes > before.FreeBytes-64*scenario.MiB || p.SampleGeneration <= before.SampleGeneration || !p.Ready {
		t.Errorf("the pool was %+v, and is %+v", before, p)
	}

	now = now.Add(40 * time.Second)
	reconcile(w, a)
	if got := scenario.Condition(w.StorageNode().Status.Conditions, v1alpha1.ConditionAudited); got != "False/"+v1alpha1.ReasonStrangersFound {
		t.Errorf("when the audit is due, Audited is %s", got)
	}
	if listed, _ := reconcile(w, a); !listed {
		t.Error("a pool with an orphan was sampled without an audit")
	}
}

func TestEverySampleCountsThinVolumes(t *testing.T) {
	w, a, _ := scenario.ZvolExported(t)
	v := w.Node.Volume("thin", 600*scenario.MiB)
	v.Spec.Thin = true
	w.Create(v)
	for range 2 { // the finalizer, then the zvol
		_, err := a.ReconcileVolume(v)
		w.Must(err)
	}
	reconcile(w, a)
	if p := w.StorageNode().Status.Pools[0]; p.Thin == nil || p.FreeBytes > scenario.DriveSize-600*scenario.MiB {
		t.Errorf("pool = %+v", p)
	}
}
