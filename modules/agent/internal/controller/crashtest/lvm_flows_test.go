package crashtest_test

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// lvmKillers leave out what LVM has no part in.
var lvmKillers = map[string]killer{
	"before a program": killers["before a program"], "after a program": killers["after a program"],
	"before an API write": killers["before an API write"], "after an API write": killers["after an API write"],
}

// readZero checks that no volume shows what the drive held before.
func readZero(w *scenario.World) (found []string) {
	for _, v := range w.Node.LVM.Volumes() {
		if dirty := w.Node.LVM.Dirty(v.Name); dirty > 0 {
			found = append(found, fmt.Sprintf("%d bytes of %s do not read zero", dirty, v.Name))
		}
	}
	return found
}

// lvmFlows are those of driveFlows that depend on the volume manager, and the change from partitions.
func lvmFlows() []flow {
	flows := slices.DeleteFunc(driveFlows(), func(f flow) bool {
		return !slices.Contains([]string{"provision-deleted", "grow-unrecorded", "rebind", "delete", "restart", "objects-restored"}, f.name)
	})
	oldData := func(w *scenario.World) { w.Node.Drive.Write(8*scenario.MiB, 512*scenario.MiB) }
	return append(flows,
		flow{
			name: "enlarge", arrange: scenario.CreateVolume, action: func(w *scenario.World) { w.Node.Drive.Enlarge(7 * scenario.DriveSize) },
			run: func(a *scenario.Agent) error {
				_, err := a.Reporter.Reconcile(a.World.T.Context(), reconcile.Request{NamespacedName: types.NamespacedName{Name: scenario.NodeName}})
				return err
			},
			check: func(w *scenario.World) []string {
				d := w.Node.Device()
				if w.Reload(d); d.Status.VolumeGroup == nil || d.Status.VolumeGroup.Capacity < 7*scenario.DriveSize {
					return []string{fmt.Sprintf("the volume group is %+v", d.Status.VolumeGroup)}
				}
				return nil
			},
		},
		flow{name: "provision", arrange: oldData, action: scenario.CreateVolume, check: readZero},
		flow{
			name: "grow", arrange: func(w *scenario.World) { oldData(w); scenario.Attached(w) },
			action: func(w *scenario.World) { scenario.Grow(w, scenario.Larger) },
			check:  func(w *scenario.World) []string { return append(readZero(w), scenario.Grown(scenario.Larger)(w)...) },
		},
		flow{
			name: "after-partitions", action: scenario.CreateVolume, check: readZero,
			arrange: func(w *scenario.World) {
				p := w.Node.Partition("earlier", scenario.VolumeSize)
				p.Spec.VolumeManager = v1alpha1.VolumeManagerPartition
				w.Create(p)
				w.Boot().MustSettle()
				w.Delete(p)
			},
		},
	)
}

// cutShort is a new volume that LVM lists and the pool lacks.
func cutShort(w *scenario.World) {
	p := scenario.VolumeOf(w)
	driver, err := w.NewAgent().Drivers.For(p)
	w.Must(err)
	d, err := driver.Create(w.T.Context(), p, nil)
	w.Must(err)
	w.Node.LVM.Unsend(d.Name)
	w.Create(p)
}

// snapshotTooLarge is a snapshot that fits when it is admitted, and no longer after the writes that it then gets.
func snapshotTooLarge() flow {
	volume := func(w *scenario.World) *v1alpha1.NVMePartition { return w.Node.Partition("large", 640*scenario.MiB) }
	return flow{
		name: "snapshot-too-large", arrange: func(w *scenario.World) { w.Create(volume(w)) },
		action: func(w *scenario.World) {
			w.Node.LVM.WriteAtSnapshot(w.Node.LVM.Volumes()[0].Name, "late")
			w.Create(w.Node.Snapshot("too-large", volume(w)))
		},
		// The next agent keeps refusing the snapshot, until its object is deleted.
		meanwhile: func(w *scenario.World) {
			w.Boot().MustSettle()
			if all := w.Node.LVM.Volumes(); len(all) != 1 || len(all[0].Writes) == 0 {
				w.T.Errorf("the drive has %+v, want only the volume with its writes", all)
			}
			w.Delete(w.Node.Snapshot("too-large", volume(w)))
		},
		check: fine,
	}
}

// thinFlows are snapshots and copies, and their deletion in any order.
func thinFlows() []flow {
	take, drop := func(w *scenario.World) { w.Create(scenario.LvolSnapshot(w)) }, func(w *scenario.World) { w.Delete(scenario.LvolSnapshot(w)) }
	restore, clone := func(w *scenario.World) { w.Create(scenario.LvolRestored(w)) }, func(w *scenario.World) { w.Create(scenario.LvolCopied(w)) }
	deleteSource := func(w *scenario.World) { w.Delete(scenario.VolumeOf(w)) }
	orphaned := func(w *scenario.World) { scenario.ThinOverwritten(w); deleteSource(w) }
	return []flow{
		{name: "snapshot", arrange: scenario.ThinWritten, action: take, check: scenario.SnapshotsTake(scenario.VolumeSize)},
		snapshotTooLarge(),
		{name: "snapshot-unwritten", arrange: scenario.CreateVolume, action: take, check: scenario.SnapshotsTake(0)},
		{name: "snapshot-object-restored", arrange: scenario.ThinOverwritten, action: scenario.RestoreObjects, check: scenario.SnapshotsTake(scenario.VolumeSize)},
		{name: "provision-cut-short", arrange: scenario.Nothing, action: cutShort, check: fine},
		{name: "snapshot-deleted", arrange: scenario.CreateVolume, action: take, meanwhile: drop, check: scenario.SnapshotsTake(0)},
		{name: "snapshot-delete", arrange: scenario.ThinOverwritten, action: drop, check: scenario.ThinHolds(scenario.VolumeOf, "before", "after")},
		{name: "restore", arrange: scenario.ThinOverwritten, action: restore, meanwhile: drop, check: scenario.ThinHolds(scenario.LvolRestored, "before")},
		{name: "clone", arrange: scenario.ThinOverwritten, action: clone, meanwhile: deleteSource, check: scenario.ThinHolds(scenario.LvolCopied, "before", "after")},
		{name: "source-delete", arrange: scenario.ThinOverwritten, action: deleteSource, meanwhile: restore, check: scenario.ThinHolds(scenario.LvolRestored, "before")},
		{name: "last-snapshot-delete", arrange: orphaned, action: drop, check: scenario.Gone},
	}
}
