package objects

import (
	"maps"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// update gives the object of a replica the mirror's size, attributes and annotations. Once the object has those,
// it gets the format record.
func update(r view.Replica) (change Change, needed bool) {
	m := r.Volume.Mirror
	base := r.Facts().Object
	object := base.DeepCopyObject().(v1alpha1.Slice)
	followSize(object, wantedSize(m))
	if backend.Of(object) == backend.Of(m) {
		object.SetAttributes(m.GetAttributes())
	}
	if !view.IsOwned(object) && v1alpha1.HasHandle(m) {
		annotate(object, v1alpha1.ReplicaOfAnnotation, m.VolumeHandle().String())
	}
	if object.IsCarved() {
		// The storage node keeps these annotations for the time after a loss of etcd.
		annotateBinding(object, m)
		annotateAheadSince(object, r)
	}
	if differ(object, base) {
		return Change{Action: Patch, Object: object, Base: base}, true
	}
	if lacksFormat(object, m.Status.Filesystem) {
		object.SetFilesystemStatus(m.Status.Filesystem.DeepCopy())
		return Change{Action: PatchStatus, Object: object, Base: base}, true
	}
	return Change{}, false
}

// wantedSize returns the size that each replica should have.
func wantedSize(m *v1alpha1.VolumeMirror) int64 {
	return max(m.GetSize(), m.Status.Size)
}

// followSize asks for the wanted size. An expansion that was withdrawn goes back no further than the replica has got.
func followSize(object v1alpha1.Slice, wanted int64) {
	size := max(wanted, object.GetActualSize())
	tooSmall := object.GetSize() < wanted
	withdrawn := object.IsCarved() && object.GetSize() > size
	if tooSmall || withdrawn {
		object.SetSize(size)
	}
}

// annotateBinding repeats which claim has the volume.
func annotateBinding(object v1alpha1.Slice, m *v1alpha1.VolumeMirror) {
	b := medium.BindingOf(m)
	if b == nil || b.Claim == "" {
		return
	}
	annotate(object, v1alpha1.BindingAnnotation, b.String())
	annotate(object, v1alpha1.RequestedByAnnotation, b.Claim)
}

// annotateAheadSince records on a current replica the latest time at which another replica fell behind.
func annotateAheadSince(object v1alpha1.Slice, r view.Replica) {
	if !r.Current() {
		return
	}
	for _, other := range r.Volume.Replicas() {
		behind := !other.Current() && !other.IsCloneTarget()
		// The first replica of a clone always counts. Objects from before it was current would have it copied again.
		wasCloneTarget := other.Status.Name == view.CloneTargetName(r.Volume.Mirror)
		if !behind && !wasCloneTarget {
			continue
		}
		since := other.Status.Since.Truncate(time.Second)
		if since.After(v1alpha1.TimeIn(object, v1alpha1.AheadSinceAnnotation)) {
			v1alpha1.SetTimeIn(object, v1alpha1.AheadSinceAnnotation, since)
		}
	}
}

func annotate(o metav1.Object, key, value string) {
	o.SetAnnotations(labels.Merge(o.GetAnnotations(), labels.Set{key: value}))
}

// differ reports whether two objects differ in their size, attributes or annotations.
func differ(a, b v1alpha1.Slice) bool {
	sameSpec := a.GetSize() == b.GetSize() && a.GetAttributes() == b.GetAttributes()
	return !sameSpec || !maps.Equal(a.GetAnnotations(), b.GetAnnotations())
}

// lacksFormat reports whether a replica needs the volume's format record for its snapshots and clones.
func lacksFormat(object v1alpha1.Slice, record *v1alpha1.FilesystemStatus) bool {
	if !view.Formatted(record) || !object.IsCarved() {
		return false
	}
	has := object.GetFilesystemStatus()
	return !view.Formatted(has) || has.UUID != record.UUID
}
