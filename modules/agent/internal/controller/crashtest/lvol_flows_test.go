package crashtest_test

import "github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"

// lvolFlows are what an agent does with logical volumes alone.
func lvolFlows() []flow {
	take, drop := func(w *scenario.World) { w.Create(scenario.LvolSnapshot(w)) }, func(w *scenario.World) { w.Delete(scenario.LvolSnapshot(w)) }
	restore, clone := func(w *scenario.World) { w.Create(scenario.LvolRestored(w)) }, func(w *scenario.World) { w.Create(scenario.LvolCopied(w)) }
	expanded := func(w *scenario.World) {
		scenario.Overwritten(w)
		scenario.Grow(w, scenario.Larger)
		w.Boot().MustSettle()
	}
	// The volume is inflated when the second snapshot goes, and SPDK then loads the first without a clone.
	withoutClone := func(w *scenario.World) {
		scenario.Overwritten(w)
		second := w.Node.Snapshot("snap-2", scenario.VolumeOf(w))
		w.Create(second)
		w.Boot().MustSettle()
		scenario.Grow(w, scenario.Larger)
		w.Boot().MustSettle()
		w.Delete(second)
		w.Boot().MustSettle()
		w.Node.SPDK.Restart()
		w.Boot().MustSettle()
	}
	return []flow{
		{name: "smaller-snapshot-delete", arrange: expanded, action: drop, check: scenario.Holds(scenario.VolumeOf, "before", "after")},
		{name: "restore-without-clone", arrange: withoutClone, action: restore, check: scenario.Holds(scenario.LvolRestored, "before")},
		{name: "snapshot", arrange: scenario.CreateVolume, action: take, check: scenario.SnapshotsTake(scenario.VolumeSize)},
		{name: "snapshot-deleted", arrange: scenario.CreateVolume, action: take, meanwhile: drop, check: scenario.SnapshotsTake(0)},
		{name: "snapshot-delete", arrange: scenario.Overwritten, action: drop, check: scenario.Holds(scenario.VolumeOf, "before", "after")},
		{name: "restore", arrange: scenario.Overwritten, action: restore, meanwhile: drop, check: scenario.Holds(scenario.LvolRestored, "before")},
		{name: "clone", arrange: scenario.Overwritten, action: clone, check: scenario.Holds(scenario.LvolCopied, "before", "after")},
		{name: "clone-deleted", arrange: scenario.InUse, action: clone, meanwhile: func(w *scenario.World) { w.Delete(scenario.LvolCopied(w)) }, check: scenario.Holds(scenario.VolumeOf, "before")},
		{name: "limit", arrange: scenario.Attached, action: func(w *scenario.World) { scenario.Limit(w, scenario.SomeLimits) }, check: scenario.Limited},
	}
}
