package view

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// A volume that was created without a mirror is the origin of the mirror that it gets later. That takes three steps:
// the status lists the origin as the only replica, the mirror gets the origin's handle, and the origin is annotated as
// a replica. No other replica is added before that, so a program or a backup that takes the origin for a volume of
// its own still has all its data.

// Origin returns the facts of the origin, which has the name of its mirror.
func (v *Volume) Origin() Facts {
	return v.Facts[v.Mirror.Name]
}

// ChooseOriginAttachment makes one of the origin's Others its Attachment, if it has none: the one of the holder, or of a node that
// can become the holder.
func (v *Volume) ChooseOriginAttachment() {
	origin, status := v.Origin(), &v.Mirror.Status
	i := slices.IndexFunc(origin.Others, func(a *v1alpha1.NVMeVolumeAttachment) bool {
		if v.Published() {
			return a.Spec.NodeID == status.Holder.NodeID
		}
		return status.SecondNode == nil || a.Spec.NodeID != status.SecondNode.NodeID
	})
	if origin.Attachment != nil || i < 0 {
		return
	}
	origin.Attachment = origin.Others[i]
	origin.Others = slices.Delete(slices.Clone(origin.Others), i, i+1)
	v.Facts[v.Mirror.Name] = origin
}

// Bypassed reports whether a node other than the holder can still write to the origin alone.
func (v *Volume) Bypassed() bool {
	return len(v.Origin().Others) > 0
}

// Needs reports whether one of the origin's Others is the only way by which the second node reaches the volume.
func (v *Volume) Needs(other *v1alpha1.NVMeVolumeAttachment) bool {
	second, request := v.Mirror.Status.SecondNode, v.Mirror.Status.RelayRequest
	relayed := request != nil && request.Connected
	return second.Stays() && second.ID == other.Spec.AttachmentID && !relayed
}

// OriginBlocked reports whether the state of the origin keeps the mirror from listing it, and why.
func (v *Volume) OriginBlocked() (why string, blocked bool) {
	origin := v.Origin()
	if v.Deleting() || !origin.HasLiveObject() {
		return "the volume is gone", true
	}
	if IsOwned(origin.Object) {
		return "the volume is a replica of an earlier VolumeMirror, and may be stale", true
	}
	if obstacle := v1alpha1.Immovable(origin.Object); obstacle != "" {
		return obstacle, true
	}
	if !origin.Object.IsCarved() {
		return "the volume is not created yet", true
	}
	attached := origin.HasLiveAttachment() && origin.Granted()
	if origin.Attachment != nil && !attached {
		return "the volume is being attached or detached", true
	}
	if len(origin.Others) > 1 {
		return fmt.Sprintf("%d nodes use the volume, and a mirror serves at most two", len(origin.Others)+1), true
	}
	for _, other := range origin.Others {
		if v1alpha1.Deleting(other) || !granted(other) {
			return "the volume is being attached or detached", true
		}
	}
	return "", false
}

// TakingOver reports whether the origin is not annotated as a replica yet.
func (v *Volume) TakingOver() bool {
	origin := v.Origin()
	return origin.HasLiveObject() && !IsOwned(origin.Object)
}

// Superfluous reports whether the origin was deleted before the mirror had any other replica.
func (v *Volume) Superfluous() bool {
	origin := v.Origin()
	if origin.HasLiveObject() {
		return false
	}
	if v.Mirror.AwaitsOrigin() {
		return true
	}
	_, listed := v.Replica(v.Mirror.Name)
	onlyReplica := listed && len(v.Mirror.Status.Replicas) == 1
	return origin.Object != nil && onlyReplica
}

// IsOwned reports whether an object is annotated as a part of a mirror.
func IsOwned(o metav1.Object) bool {
	_, owned := v1alpha1.ReplicaOf(o)
	return owned
}
