package runbooks

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// Kubernetes deletes the VolumeSnapshots of a group only together with their VolumeGroupSnapshot.
func TestAWorkingDriveWithAGroupSnapshot(t *testing.T) {
	w := open(t, "e2e-drive-group")
	w.EnableSnapshots()
	tables, log := thinOnFirst(w, flow.Claim{Name: "tables"}), thinOnFirst(w, flow.Claim{Name: "log"})
	w.Start(world.NodeA, tables, log)
	_, err := w.TakeGroupSnapshot(t.Context(), "database", "distort")
	w.Must(err)

	follow(w, drivePage, "Remove the drive's snapshots", func(w *world.World, p *procedure) {
		p.next("what-if").with("SERIAL", w.DriveOf(first)).exits(found).run("only copy.*only with its group")
		p.next("get snapshots").run(tables.Partition.Name, log.Partition.Name)

		// These steps are for a broken drive.
		p.next("metadata.uid")
		p.next("abandon-data")

		p.next("delete volumesnapshot") // This is for a snapshot that is in no group.
		p.next("delete volumegroupsnapshot").with("NAMESPACE", w.Namespace).with("GROUP", "database").run()

		// These steps are for a snapshot that has a copy elsewhere.
		p.next("metadata.uid")
		p.next("confirm-delete")
		p.next("delete snapshots")
	})

	w.UntilKubectl("", "get", "snapshots.storage.distort.io", "-o", "name")
	w.Finish(tables, log)
}
