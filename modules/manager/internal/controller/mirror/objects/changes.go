// Package objects derives the replicas and attachments that the status of a VolumeMirror asks for. It lists the
// changes that make the objects follow the status, and carries out none of them.
package objects

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// Object is an object of Kubernetes.
type Object interface {
	metav1.Object
	runtime.Object
}

// Action is what a Change does to its object.
type Action int

const (
	// Create creates the object.
	Create Action = iota
	// Destroy deletes the object with its data.
	Destroy
	// Patch writes the object's metadata and spec.
	Patch
	// PatchStatus writes the object's status.
	PatchStatus
	// RemoveFinalizer lets the deletion of the mirror finish.
	RemoveFinalizer
)

// Change is one change of an object.
type Change struct {
	Action Action
	Object Object
	// Base is the object as it was read. Only Patch and PatchStatus have one.
	Base Object
}

// Changes lists what makes the objects follow the status. New attachments, and new replicas on drives, are in the namespace.
func Changes(v *view.Volume, namespace string) []Change {
	if v.Superfluous() && !v.Deleting() {
		return []Change{{Action: Destroy, Object: v.Mirror}}
	}
	var changes []Change
	if change, needed := recordSectorSize(v); needed {
		changes = append(changes, change)
	}
	for _, r := range v.Replicas() {
		// A clone leaves its first replica alone for as long as the source lists it.
		if _, listed := v.AtSource(r.Status.Name); listed {
			continue
		}
		if change, needed := attachmentChange(r, namespace); needed {
			changes = append(changes, change)
		}
		if change, needed := replicaChange(r, namespace); needed {
			changes = append(changes, change)
		}
	}
	for _, other := range v.Origin().Others {
		if !v.Mirror.AwaitsOrigin() && !v1alpha1.Deleting(other) && !v.Needs(other) {
			changes = append(changes, Change{Action: Destroy, Object: other})
		}
	}
	emptied := v.Deleting() && len(v.Mirror.Status.Replicas) == 0
	if emptied && slices.Contains(v.Mirror.Finalizers, v1alpha1.SliceFinalizer) {
		changes = append(changes, Change{Action: RemoveFinalizer, Object: v.Mirror})
	}
	return changes
}

// attachmentChange deletes an attachment that the status does not ask for, or creates the one that it asks for. The deletion
// is the fence. A new attachment is created only when the old one is gone, so a rebuild never begins before the fence.
func attachmentChange(r view.Replica, namespace string) (change Change, needed bool) {
	f := r.Facts()
	if f.HasLiveAttachment() && f.Attachment.Spec.AttachmentID != r.Status.AttachmentID {
		return Change{Action: Destroy, Object: f.Attachment}, true
	}
	missing := f.Attachment == nil && r.Status.AttachmentID != ""
	if missing && f.HasLiveObject() {
		return Change{Action: Create, Object: NewAttachment(r, namespace)}, true
	}
	return Change{}, false
}

// replicaChange creates, deletes or updates the object of a replica. The object of a clone target belongs to its
// clone, and that of a seed is never updated.
func replicaChange(r view.Replica, namespace string) (change Change, needed bool) {
	f := r.Facts()
	switch {
	case r.IsCloneTarget():
		return Change{}, false
	case r.AwaitsCreation() && !r.Removing():
		return Change{Action: Create, Object: NewReplica(r, namespace)}, true
	case !f.HasLiveObject():
		return Change{}, false
	case r.Removing():
		return Change{Action: Destroy, Object: f.Object}, true
	case r.IsSeed():
		return Change{}, false
	}
	return update(r)
}
