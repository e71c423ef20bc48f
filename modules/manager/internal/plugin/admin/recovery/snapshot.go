package recovery

import (
	"cmp"
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

var contentKind = schema.GroupVersionKind{Group: "snapshot.storage.k8s.io", Version: "v1", Kind: "VolumeSnapshotContent"}

// contentHandles is nil if the cluster has no such kind.
func contentHandles(ctx context.Context, reader client.Reader) (map[handle.Handle]bool, error) {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(contentKind)
	switch err := reader.List(ctx, list); {
	case meta.IsNoMatchError(err):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("list VolumeSnapshotContents: %w", err)
	}
	all := map[handle.Handle]bool{}
	for _, c := range list.Items {
		for _, field := range [][]string{{"spec", "source", "snapshotHandle"}, {"status", "snapshotHandle"}} {
			text, _, _ := unstructured.NestedString(c.Object, field...)
			if h, err := handle.Parse(text); err == nil {
				all[h] = true
			}
		}
	}
	return all, nil
}

// snapshot plans the objects of a snapshot, after those of all volumes.
func (p *planner) snapshot(i *Item) {
	p.findSource(i)
	if i.source == nil {
		i.Refusal = "its volume is not known, or cannot be recovered"
		return
	}
	if i.Orphan.Label == "" {
		if i.Orphan.ZFS != nil && i.Orphan.UID == "" {
			i.Refusal = "it belongs to a group and has no label; only zfs can read or destroy it"
			return
		}
		i.label.Filesystem, i.Note = i.source.GetFilesystem(), "it has no label"
	}
	s := &v1alpha1.Snapshot{ObjectMeta: p.metaOf(i), Spec: v1alpha1.SnapshotSpec{Source: i.source.GetReference(), NodeName: i.Node, RequestFingerprint: noRequest}}
	s.Spec.Encrypted = v1alpha1.SecurityOf(i.source).Encrypted
	// Whether it was formatted is not known, so a volume that is restored from it never is.
	s.Annotations[v1alpha1.FilesystemAnnotation] = v1alpha1.NoFilesystem
	if i.label.Filesystem != "" {
		s.Annotations[v1alpha1.FilesystemAnnotation] = string(i.label.Filesystem) + ":" + v1alpha1.AnyFilesystemUUID
	}
	i.object, i.Format = s, formatOf(i.source)
	switch i.fronted = p.contents[p.frontHandle(i)]; {
	case i.fronted:
		i.Note = "it keeps its VolumeSnapshotContent"
		return
	case p.contents == nil:
		i.Refusal = "the cluster has no VolumeSnapshotContents; install the snapshot controller"
	}
	by := cmp.Or(i.label.RequestedBy, types.NamespacedName{Namespace: p.ClaimNamespace, Name: p.frontHandle(i).Name})
	content := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{
		"driver": v1alpha1.DriverName, "deletionPolicy": "Retain", "sourceVolumeMode": string(volumeModeOf(i.source)),
		"source":            map[string]any{"snapshotHandle": p.frontHandle(i).String()},
		"volumeSnapshotRef": map[string]any{"namespace": by.Namespace, "name": by.Name},
	}}}
	content.SetGroupVersionKind(contentKind)
	content.SetName(p.frontHandle(i).Name)
	i.front, i.ReservedFor = content, by.String()
}

func (p *planner) findSource(i *Item) {
	name, deleted := i.Orphan.Source, i.Orphan.Source == "" && i.label.SourceUID != ""
	if deleted {
		name = identity.ExternalID(string(i.label.SourceUID))
	}
	if source, ok := cmp.Or(p.owners[name], p.planned[name]).(v1alpha1.Slice); ok {
		if source.GetTargetNode() == i.Node {
			i.source = source
		}
	} else if deleted && backend.Named(backend.Name(i.Orphan.Backend)).SnapshotsOutliveDevice {
		gone := *i
		gone.Kind, gone.Name, gone.Orphan.Name, gone.Orphan.ID = handle.NVMePartition, i.label.SourceName, name, ""
		gone.label.UID, gone.label.RequestedBy = i.label.SourceUID, types.NamespacedName{}
		gone.label.ParentUID, gone.label.ParentName = "", ""
		i.source, i.standIn = p.newVolume(&gone), true
	}
}
