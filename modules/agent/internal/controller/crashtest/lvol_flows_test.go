package crashtest_test

import "github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"

// lvolFlows are what an agent does with logical volumes alone.
func lvolFlows() []flow {
	take, drop := func(w *scenario.World) { w.Create(scenario.LvolSnapshot(w)) }, func(w *scenario.World) { w.Delete(scenario.LvolSnapshot(w)) }
	restore, clone := func(w *scenario.World) { w.Create(scenario.LvolRestored(w)) }, func(w *scenario.World) { w.Create(scenario.LvolCopied(w)) }
	return []flow{
		{name: "snapshot", arrange: scenario.CreateVolume, action: take, check: scenario.SnapshotsTake(scenario.VolumeSize)},
		{name: "snapshot-deleted", arrange: scenario.CreateVolume, action: take, meanwhile: drop, check: scenario.SnapshotsTake(0)},
		{name: "snapshot-delete", arrange: scenario.Overwritten, action: drop, check: scenario.Holds(scenario.VolumeOf, "before", "after")},
		{name: "restore", arrange: scenario.Overwritten, action: restore, meanwhile: drop, check: scenario.Holds(scenario.LvolRestored, "before")},
		{name: "clone", arrange: scenario.Overwritten, action: clone, check: scenario.Holds(scenario.LvolCopied, "before", "after")},
		{name: "clone-deleted", arrange: scenario.InUse, action: clone, meanwhile: func(w *scenario.World) { w.Delete(scenario.LvolCopied(w)) }, check: scenario.Holds(scenario.VolumeOf, "before")},
		{name: "limit", arrange: scenario.Attached, action: func(w *scenario.World) { scenario.Limit(w, scenario.SomeLimits) }, check: scenario.Limited},
	}
}
