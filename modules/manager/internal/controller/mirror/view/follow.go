package view

import (
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// FollowRetry is how often a volume asks again whether its pod's node can take a replica.
const FollowRetry = time.Minute

// MigrationToPod returns what Volume.Following should be. canMove reports whether a node can take the place of a replica.
func (v *Volume) MigrationToPod(canMove func(r Replica, node string) bool) (migration *v1alpha1.Migration, recheck time.Time) {
	delay := time.Duration(v1alpha1.PlacementOf(v.Mirror).FollowPodAfterSeconds) * time.Second
	if delay == 0 || !v.Published() {
		return nil, time.Time{}
	}
	node := v.Mirror.Status.Holder.NodeID
	since, settled := v.settledAwayFrom(node)
	if !settled {
		return nil, time.Time{}
	}
	if due := since.Add(delay); v.Now.Before(due) {
		return nil, due
	}
	if begun := v.begunMigrationTo(node); begun != nil {
		return begun, time.Time{}
	}
	// If a replica is in the pod's zone, no other one moves, so that the volume stays in as many zones as before.
	candidates := filter(v.Sources(), func(r Replica) bool { return r.Facts().InHoldersZone })
	if len(candidates) == 0 {
		candidates = v.Sources()
	}
	for _, r := range candidates {
		if canMove(r, node) {
			return &v1alpha1.Migration{Replica: r.Status.Name, To: node}, time.Time{}
		}
	}
	return nil, v.Now.Add(FollowRetry)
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
