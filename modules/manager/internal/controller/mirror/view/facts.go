package view

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Facts are what was read about one replica.
type Facts struct {
	// Object is the NVMePartition or Volume that stores the replica, or nil.
	Object v1alpha1.Slice
	// Attachment is the replica's attachment, or nil.
	Attachment *v1alpha1.NVMeVolumeAttachment
	// Others are the further attachments of an origin that several nodes have used, each of which had its own.
	Others []*v1alpha1.NVMeVolumeAttachment
	// Silent is true if the heartbeat of the replica's storage node has expired.
	Silent bool
	// InHoldersZone is true if the replica's storage node is in the zone of the node that has the volume for its pods.
	InHoldersZone bool
	// Domains are the network domains that reach the storage node. They are empty while the replica is not placed.
	Domains eligibility.Domains
	// BeingCopied is true if a snapshot or a clone of the replica was requested and is not taken yet.
	BeingCopied bool
	// Evacuation says whether the replica must leave its drive or pool.
	Evacuation Evacuation
	// Clone is the mirror that a clone target belongs to. It is nil for any other replica.
	Clone *v1alpha1.VolumeMirror
}

// Evacuation is a reason why a replica must leave its drive or pool. Its value is the text for messages.
type Evacuation string

// These are the values of an Evacuation.
const (
	NotEvacuated   Evacuation = ""
	NodeEvacuated  Evacuation = "its node is being evacuated"
	DriveEvacuated Evacuation = "its drive is being evacuated"
	DriveFailing   Evacuation = "its drive is failing"
)

// HasLiveObject reports whether the replica's object exists and is not being deleted.
func (f Facts) HasLiveObject() bool {
	return f.Object != nil && !v1alpha1.Deleting(f.Object)
}

// HasLiveAttachment reports whether the replica's attachment exists and is not being deleted.
func (f Facts) HasLiveAttachment() bool {
	return f.Attachment != nil && !v1alpha1.Deleting(f.Attachment)
}

// Granted reports whether the target has admitted the host, on the terms that the attachment asks for.
func (f Facts) Granted() bool { return granted(f.Attachment) }

func granted(a *v1alpha1.NVMeVolumeAttachment) bool {
	if a == nil || a.Status.ObservedAttachmentID != a.Spec.AttachmentID {
		return false
	}
	if a.Spec.Authentication == v1alpha1.AuthenticationRequired && a.Status.TargetPublicKey == "" {
		return false
	}
	ready := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAccessReady)
	if ready == nil {
		return false
	}
	return ready.Status == metav1.ConditionTrue || ready.Reason == v1alpha1.ReasonWriteCacheLost
}

// RolledBack reports whether the replica's node knows of a later state than the replica's object has.
func (f Facts) RolledBack() bool {
	return f.Object != nil && !v1alpha1.TimeIn(f.Object, v1alpha1.RolledBackAnnotation).IsZero()
}

// FirstFalse returns the first of these conditions that is False on the replica's object.
func (f Facts) FirstFalse(conditionTypes ...string) (c *metav1.Condition, found bool) {
	if f.Object == nil {
		return nil, false
	}
	for _, conditionType := range conditionTypes {
		// An object that was placed may still show the refusal of an earlier attempt.
		if conditionType == v1alpha1.ConditionPlaced && f.Object.GetTargetNode() != "" {
			continue
		}
		c = meta.FindStatusCondition(f.Object.GetConditions(), conditionType)
		if c != nil && c.Status == metav1.ConditionFalse {
			return c, true
		}
	}
	return nil, false
}
