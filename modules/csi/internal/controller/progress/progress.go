// Package progress says what an object is waiting for, in the words that a caller gets when it runs out of time.
// `kubectl distort explain` recognizes the parts that come from package errortext of module api.
package progress

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/errortext"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Condition describes a condition in one line.
func Condition(c *metav1.Condition) string {
	return fmt.Sprintf("%s=%s, %s: %s", c.Type, c.Status, c.Reason, c.Message)
}

// AwaitingAgent adds to a state which agent has to change it.
func AwaitingAgent(state, node string) string {
	return state + " " + errortext.AwaitsAgent + node + ")"
}

// Volume says what the creation or deletion of a volume waits for.
func Volume(v v1alpha1.Slice) string {
	if volume := model.Of(v); isCopying(volume) {
		return volume.Mirror.Status.Rebuild + " of the data is copied"
	}
	steps := []string{v1alpha1.ConditionPlaced, v1alpha1.ConditionClaimAuthorized, v1alpha1.ConditionProvisioned, v1alpha1.ConditionExported}
	for _, step := range steps {
		c := meta.FindStatusCondition(v.GetConditions(), step)
		if c != nil && c.Status != metav1.ConditionTrue {
			return Condition(c)
		}
	}
	if v.GetTargetNode() == "" {
		return "not placed yet " + errortext.AwaitsManager
	}
	if v1alpha1.Deleting(v) {
		return AwaitingAgent("not erased yet", v.GetTargetNode())
	}
	return AwaitingAgent("not exported yet", v.GetTargetNode())
}

// isCopying reports whether a volume is being filled from its source, and no read error has stopped that.
func isCopying(v model.Volume) bool {
	if !v.Filling() || v.Mirror.Status.Rebuild == "" {
		return false
	}
	return !slices.ContainsFunc(v.Replicas, func(r v1alpha1.Replica) bool { return r.Unreadable != nil })
}

// Expansion says what the expansion of a volume waits for.
func Expansion(v v1alpha1.Slice) string {
	migrating := meta.FindStatusCondition(v.GetConditions(), v1alpha1.ConditionMigrating)
	if migrating != nil && migrating.Status == metav1.ConditionTrue {
		return Condition(migrating)
	}
	resized := meta.FindStatusCondition(v.GetConditions(), v1alpha1.ConditionResized)
	if resized != nil && resized.ObservedGeneration == v.GetGeneration() {
		return Condition(resized)
	}
	return AwaitingAgent(fmt.Sprintf("%d of %d bytes so far", v.GetActualSize(), v.GetSize()), v.GetTargetNode())
}

// Modification says what a change of a volume's attributes waits for.
func Modification(v v1alpha1.Slice) string {
	c := meta.FindStatusCondition(v.GetConditions(), v1alpha1.ConditionModified)
	if c != nil && c.ObservedGeneration == v.GetGeneration() {
		return Condition(c)
	}
	return AwaitingAgent("its attributes are not read back yet", v.GetTargetNode())
}

// Mirror says what a change of a mirror's holder waits for.
func Mirror(m *v1alpha1.VolumeMirror) string {
	for _, step := range []string{v1alpha1.ConditionExported, v1alpha1.ConditionAccessReady} {
		c := meta.FindStatusCondition(m.Status.Conditions, step)
		if c != nil && c.Status == metav1.ConditionFalse {
			return Condition(c)
		}
	}
	return "no answer yet " + errortext.AwaitsManager
}

// Attachment says what an attachment to a storage node waits for.
func Attachment(a *v1alpha1.NVMeVolumeAttachment) string {
	if c := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAccessReady); c != nil {
		return Condition(c)
	}
	return AwaitingAgent("no answer yet", a.Spec.TargetNode)
}

// Client says what the attachment of a shared volume's client waits for.
func Client(a *v1alpha1.NVMeVolumeAttachment) string {
	c := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAccessReady)
	if c != nil && c.Status != metav1.ConditionTrue {
		return Condition(c)
	}
	return fmt.Sprintf("no answer yet from the NFS server, pod %s/%s-0", a.Namespace, a.Spec.TargetNode)
}

// Snapshot says what a snapshot waits for.
func Snapshot(s *v1alpha1.Snapshot) string {
	if c := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionReadyToUse); c != nil {
		return Condition(c)
	}
	return AwaitingAgent("no answer yet", s.Spec.NodeName)
}
