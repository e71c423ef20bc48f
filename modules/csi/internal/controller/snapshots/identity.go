package snapshots

import (
	"strconv"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
)

const (
	// sourceAnnotation names the volume that Kubernetes is given as the snapshot's source, because the spec names only a
	// replica.
	//
	//   - Annotation on: Snapshot of a replica
	//   - Set by: distort-csi
	//   - Value: the handle of the replicated volume
	sourceAnnotation = "storage.distort.io/source-volume"
	// restoreSizeAnnotation lowers the size that is reported for the snapshot, so that a claim as large as the original one
	// can be restored from it. A volume is often larger than its claim's request, and Kubernetes restores no snapshot into
	// a claim that asks for less than the reported size.
	//
	//   - Annotation on: Snapshot
	//   - Set by: distort-csi
	//   - Value: the request of the volume's claim in bytes
	restoreSizeAnnotation = "storage.distort.io/restore-size"
)

// copyAnnotations returns the annotations of each copy of the snapshot with this name.
func copyAnnotations(name string, source handle.Handle) map[string]string {
	parent := handle.Handle{Kind: handle.MirrorSnapshot, Name: name, UID: source.UID}
	return map[string]string{v1alpha1.ReplicaOfAnnotation: parent.String(), sourceAnnotation: source.String()}
}

func isCopy(o *v1alpha1.Snapshot) bool { return store.CopyOf(o) != "" }

// HandleOf returns the handle by which callers know a Snapshot.
func HandleOf(o *v1alpha1.Snapshot) handle.Handle {
	if parent, ok := v1alpha1.ReplicaOf(o); ok {
		return parent
	}
	return v1alpha1.HandleOf(o)
}

// SourceOf returns the handle by which callers know the volume of a Snapshot.
func SourceOf(o *v1alpha1.Snapshot) handle.Handle {
	if h, err := handle.Parse(o.Annotations[sourceAnnotation]); err == nil {
		return h
	}
	source := o.Spec.Source
	return handle.Handle{Kind: handle.Kind(source.Kind), Namespace: source.Namespace, Name: source.Name, UID: string(source.UID)}
}

// GroupOf returns the handle of the group snapshot to which a Snapshot belongs.
func GroupOf(member *v1alpha1.Snapshot) handle.Handle {
	return handle.Handle{Kind: handle.SnapshotGroup, Name: member.Spec.Group.Name, UID: member.Spec.Group.ID}
}

// RestoreSize returns the least size that a claim must request to be restored from a snapshot.
func RestoreSize(o *v1alpha1.Snapshot) int64 {
	header := v1alpha1.Security{Encrypted: o.Spec.Encrypted}.Overhead()
	size := max(0, o.Status.Size-header)
	requested, err := strconv.ParseInt(o.Annotations[restoreSizeAnnotation], 10, 64)
	if err != nil || requested <= 0 {
		return size
	}
	return min(size, requested)
}
