package restore

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// backedUp are the kinds that docs/operations/disaster-recovery.md names, and the attachments, which it
// calls harmless. They are restored in this order, the least convenient one.
var backedUp = []schema.GroupVersionKind{
	v1alpha1.GroupVersion.WithKind("NVMeVolumeAttachment"), v1alpha1.GroupVersion.WithKind("Snapshot"),
	v1alpha1.GroupVersion.WithKind("NVMePartition"), v1alpha1.GroupVersion.WithKind("Volume"),
	v1alpha1.GroupVersion.WithKind("StorageNode"), v1alpha1.GroupVersion.WithKind("NVMeDeviceClaim"),
	{Version: "v1", Kind: "PersistentVolume"}, {Version: "v1", Kind: "PersistentVolumeClaim"},
	{Group: "snapshot.storage.k8s.io", Version: "v1", Kind: "VolumeSnapshotContent"}, {Group: "storage.k8s.io", Version: "v1", Kind: "StorageClass"},
}

// backUp reads the objects, and drops what a backup tool does not restore.
func (s *story) backUp() (all []unstructured.Unstructured) {
	for _, kind := range backedUp {
		objects := &unstructured.UnstructuredList{}
		objects.SetGroupVersionKind(kind)
		s.Must(s.Client().List(s.T.Context(), objects))
		all = append(all, objects.Items...)
	}
	for _, o := range all {
		if handle, found, _ := unstructured.NestedString(o.Object, "status", "snapshotHandle"); found {
			s.Must(unstructured.SetNestedStringMap(o.Object, map[string]string{"snapshotHandle": handle}, "spec", "source"))
		}
		unstructured.RemoveNestedField(o.Object, "status")
		for _, field := range []string{"uid", "resourceVersion", "managedFields"} {
			unstructured.RemoveNestedField(o.Object, "metadata", field)
			unstructured.RemoveNestedField(o.Object, "spec", "volumeSnapshotRef", field)
			if o.GetKind() == "PersistentVolume" {
				unstructured.RemoveNestedField(o.Object, "spec", "claimRef", field)
			}
		}
		for _, key := range []string{"pv.kubernetes.io/bind-completed", "pv.kubernetes.io/bound-by-controller"} {
			unstructured.RemoveNestedField(o.Object, "metadata", "annotations", key)
		}
	}
	return all
}

func TestObjectsAreRestoredFromABackup(t *testing.T) {
	s, ctx := begin(t, "e2e-restore", "partition", "lvm", "thin", "zvol", "dataset"), t.Context()
	s.restoreSnapshot("copy", "thin")

	t.Log("the backup has attachments to one node, which end after it; one volume lacks its handle, as in 0.0.1")
	backup := s.backUp()
	for _, o := range backup {
		if manager, _, _ := unstructured.NestedString(o.Object, "spec", "volumeManager"); manager == "partition" {
			o.SetAnnotations(nil)
		}
	}

	t.Log("etcd is wiped, DISTORT is installed again, and the objects are restored")
	s.wipeEtcd()
	for _, o := range backup {
		s.Must(client.IgnoreAlreadyExists(s.Client().Create(ctx, &o))) // the chart has its own classes
	}
	for _, o := range backup {
		if name, found, _ := unstructured.NestedString(o.Object, "spec", "volumeSnapshotRef", "name"); found {
			s.Must(s.BindSnapshot(ctx, name, o.GetName()))
		}
	}
	s.Start(nodeB, s.volumes...)
	s.check(s.volumes...)
	s.checkWhole(s.thin, s.zvol)
	s.end(storage)
}
