package app_test

import (
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/zfs/zfstest"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// datasetFlows are what an agent does with volumes that are exported over NFS.
func datasetFlows() []flow {
	shared := func(w *world) { withDataset(w); w.create(mounter(w, 0)); w.create(mounter(w, 1)) }
	return []flow{
		{name: "dataset-provision", arrange: withPool, action: func(w *world) { w.create(datasetOf(w)) }, check: fine},
		{
			name: "dataset-provision-deleted", arrange: withPool, action: func(w *world) { w.create(datasetOf(w)) },
			meanwhile: func(w *world) { w.delete(datasetOf(w)) }, check: zvolGone,
		},
		{name: "dataset-attach", arrange: withDataset, action: func(w *world) { w.create(mounter(w, 0)) }, check: fine},
		{
			name: "dataset-fence-and-delete", arrange: shared, check: zvolGone,
			action: func(w *world) {
				w.open(0)
				w.delete(mounter(w, 0))
				w.delete(mounter(w, 1))
				w.delete(datasetOf(w))
			},
		},
		{name: "dataset-grow", arrange: withDataset, action: func(w *world) { growZvol(w, larger) }, check: fine},
		{name: "dataset-restart", arrange: shared, action: func(w *world) { w.node.Reboot() }, check: fine},
		{name: "dataset-copy", arrange: withDataset, action: func(w *world) { w.create(overNFS(copied(w))) }, check: fine},
	}
}

// clientAddresses are those of the nodes that mount.
var clientAddresses = []string{"10.0.0.11", "fd77::12"}

func overNFS(v *v1alpha1.Volume) *v1alpha1.Volume {
	v.Spec.Type, v.Spec.Transport, v.Spec.FSType = v1alpha1.VolumeFilesystem, v1alpha1.ProtocolNFS, ""
	v.Spec.AccessMode, v.Spec.NFSExport = v1alpha1.ReadWriteMany, &v1alpha1.NFSExport{CIDRs: []string{"10.0.0.0/24", "fd77::/64"}}
	return v
}

// datasetOf has the name and UID of zvolOf, so that what is done to one is done to the other.
func datasetOf(w *world) *v1alpha1.Volume { return overNFS(zvolOf(w)) }

func withDataset(w *world) {
	withPool(w)
	w.create(datasetOf(w))
}

// mounter attaches the dataset to the n-th node.
func mounter(w *world, n int) *v1alpha1.NVMeVolumeAttachment {
	a := w.node.Attachment(datasetOf(w), fmt.Sprint("consumer-", n))
	a.Spec.ClientAddresses = []string{clientAddresses[n]}
	return a
}

// open opens a file of the dataset on the n-th node.
func (w *world) open(n int) (write func() error) {
	w.t.Helper()
	write, err := w.node.NFS.Open(clientAddresses[n], identity.ExportPath(string(datasetOf(w).UID)))
	w.must(err)
	return write
}

// strangeClients may write although no attachment says so.
func (w *world) strangeClients(attachments []v1alpha1.NVMeVolumeAttachment) []string {
	return slices.DeleteFunc(w.node.NFS.Dump(), func(line string) bool {
		_, fsid, exported := strings.Cut(line, "fsid=")
		return !exported || slices.ContainsFunc(attachments, func(a v1alpha1.NVMeVolumeAttachment) bool { return a.Spec.AttachmentID == fsid })
	})
}

// strangeDatasets are filesystems, directories and exports that nothing asks for.
func (w *world) strangeDatasets() []string {
	all := w.node.NFS.Dump()
	for _, f := range w.node.Pools.Filesystems() {
		all = append(all, f.Dataset)
	}
	for _, v := range w.volumes() {
		all = slices.DeleteFunc(all, func(line string) bool { return strings.Contains(line, identity.ExternalID(string(v.UID))) })
	}
	return all
}

func (w *world) unfinishedDataset(v *v1alpha1.Volume, attachments []v1alpha1.NVMeVolumeAttachment) []string {
	var out []string
	want := zfstest.Filesystem{Dataset: v.Status.DatasetPath, UID: string(v.UID), GUID: v.Status.DatasetGUID, QuotaBytes: v.Spec.Capacity, ReservedBytes: v.Spec.Capacity}
	if all := w.node.Pools.Filesystems(); !slices.Contains(all, want) || v.Status.ActualCapacity != v.Spec.Capacity || !w.contained(v) {
		out = append(out, fmt.Sprintf("the pool has %+v, want %+v; status %+v", all, want, v.Status))
	}
	if mode := w.node.NFS.Mode(v.Status.DatasetPath); v.IsZeroed() != (mode == 0o777) {
		out = append(out, fmt.Sprintf("the root of %s was given mode %o", v.Name, mode))
	}
	for _, a := range attachments {
		if _, err := w.node.NFS.Open(a.Spec.ClientAddresses[0], v.Status.ExportPath); err != nil {
			out = append(out, fmt.Sprintf("%s cannot open a file of %s: %v", a.Spec.NodeID, v.Name, err))
		}
	}
	return out
}
