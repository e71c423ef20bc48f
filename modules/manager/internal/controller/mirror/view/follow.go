package view

import (
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// FollowRetry is how often a volume asks again whether its pod's node can take a replica.
const FollowRetry = time.Minute

// Following says whether a replica moves to the node of the volume's pod.
type Following struct {
	// Migration is nil if none does.
	Migration *v1alpha1.Migration
	// Refusal says why none does, if the delay is over and the node cannot take one.
	Refusal string
	// Recheck is when to decide again, or zero.
	Recheck time.Time
}

// MoveRefuser says why a node cannot take the place of a replica. It returns an empty text if the node can, and reserves nothing.
type MoveRefuser func(r Replica, node string) string

// FollowPod returns what Volume.Following should be.
func (v *Volume) FollowPod(refuses MoveRefuser) Following {
	delay := time.Duration(v1alpha1.PlacementOf(v.Mirror).FollowPodAfterSeconds) * time.Second
	if delay == 0 || !v.Published() {
		return Following{}
	}
	node := v.Mirror.Status.Holder.NodeID
	since, settled := v.settledAwayFrom(node)
	if !settled {
		return Following{}
	}
	if due := since.Add(delay); v.Now.Before(due) {
		return Following{Recheck: due}
	}
	if begun := v.begunMigrationTo(node); begun != nil {
		return Following{Migration: begun}
	}
	// If a replica is in the pod's zone, no other one moves, so that the volume stays in as many zones as before.
	candidates := filter(v.Sources(), func(r Replica) bool { return r.Facts().InHoldersZone })
	if len(candidates) == 0 {
		candidates = v.Sources()
	}
	var why string
	for _, r := range candidates {
		if why = refuses(r, node); why == "" {
			return Following{Migration: &v1alpha1.Migration{Replica: r.Status.Name, To: node}}
		}
	}
	return Following{Refusal: "the volume does not follow its pod, because node " + node + " cannot take it: " + why, Recheck: v.Now.Add(FollowRetry)}
}

// begunMigrationTo returns the migration whose new replica was created for a node, unless placement has refused that replica.
func (v *Volume) begunMigrationTo(node string) *v1alpha1.Migration {
	for _, next := range v.NotRemoving() {
		object := next.Facts().Object
		if next.Status.Replaces == "" || object == nil {
			continue
		}
		_, refused := next.Facts().FirstFalse(v1alpha1.ConditionPlaced)
		if !refused && object.GetAnnotations()[v1alpha1.DestinationAnnotation] == node {
			return &v1alpha1.Migration{Replica: next.Status.Replaces, To: node}
		}
	}
	return nil
}

// settledAwayFrom reports whether all replicas are current, may stay, and are attached to a node that has none of them.
// It also returns when the last of them was attached. Replacements do not count.
func (v *Volume) settledAwayFrom(node string) (since time.Time, settled bool) {
	for _, r := range v.NotRemoving() {
		if r.Status.Replaces != "" {
			continue
		}
		f := r.Facts()
		if r.Status.Node == node || r.Temporary() || !r.IsSource() || !r.MayStay() {
			return time.Time{}, false
		}
		if !f.HasLiveAttachment() || f.Attachment.Spec.NodeID != node {
			return time.Time{}, false
		}
		if attached := f.Attachment.CreationTimestamp.Time; attached.After(since) {
			since = attached
		}
	}
	return since, v.Missing() == 0
}
