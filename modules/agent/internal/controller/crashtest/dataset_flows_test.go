package crashtest_test

import (
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// datasetFlows are what an agent does with volumes that are exported over NFS.
func datasetFlows() []flow {
	shared := func(w *scenario.World) {
		withDataset(w)
		w.Create(scenario.Mounter(w, 0))
		w.Create(scenario.Mounter(w, 1))
	}
	return []flow{
		{name: "dataset-provision", arrange: scenario.WithPool, action: func(w *scenario.World) { w.Create(scenario.DatasetOf(w)) }, check: fine},
		{
			name: "dataset-provision-deleted", arrange: scenario.WithPool, action: func(w *scenario.World) { w.Create(scenario.DatasetOf(w)) },
			meanwhile: func(w *scenario.World) { w.Delete(scenario.DatasetOf(w)) }, check: scenario.ZvolGone,
		},
		{name: "dataset-attach", arrange: withDataset, action: func(w *scenario.World) { w.Create(scenario.Mounter(w, 0)) }, check: fine},
		{
			name: "dataset-fence-and-delete", arrange: shared, check: scenario.ZvolGone,
			action: func(w *scenario.World) {
				w.Open(0)
				w.Delete(scenario.Mounter(w, 0))
				w.Delete(scenario.Mounter(w, 1))
				w.Delete(scenario.DatasetOf(w))
			},
		},
		{name: "dataset-grow", arrange: withDataset, action: func(w *scenario.World) { scenario.GrowZvol(w, scenario.Larger) }, check: fine},
		{name: "dataset-restart", arrange: shared, action: func(w *scenario.World) { w.Node.Reboot() }, check: fine},
		{name: "dataset-copy", arrange: withDataset, action: func(w *scenario.World) { w.Create(scenario.OverNFS(scenario.Copied(w))) }, check: fine},
	}
}

func withDataset(w *scenario.World) {
	scenario.WithPool(w)
	w.Create(scenario.DatasetOf(w))
}

// orphanClients may write although no attachment says so.
func orphanClients(w *scenario.World, attachments []v1alpha1.NVMeVolumeAttachment) []string {
	return slices.DeleteFunc(w.Node.NFS.Dump(), func(line string) bool {
		_, fsid, exported := strings.Cut(line, "fsid=")
		return !exported || slices.ContainsFunc(attachments, func(a v1alpha1.NVMeVolumeAttachment) bool { return a.Spec.AttachmentID == fsid })
	})
}
