package controller

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/errortext"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// terminal lists the reasons, by condition, after which waiting is in vain.
var terminal = map[string]map[string]bool{
	v1alpha1.ConditionClaimAuthorized: {v1alpha1.ReasonClaimMismatch: true},
	v1alpha1.ConditionExported:        {v1alpha1.ReasonSourceGone: true, v1alpha1.ReasonStorageNodeSilent: true},
	v1alpha1.ConditionProvisioned: {
		v1alpha1.ReasonNoSpace:            true,
		v1alpha1.ReasonDriveRefused:       true,
		v1alpha1.ReasonDataLoss:           true,
		v1alpha1.ReasonBackendUnsupported: true,
		v1alpha1.ReasonDatasetRefused:     true,
		v1alpha1.ReasonUnsupported:        true,
		v1alpha1.ReasonSourceGone:         true,
	},
}

// provisioned reports whether the volume is ready; an error when it will not be:
// errNoCapacity or errFailed.
func provisioned(p v1alpha1.Slice) (bool, error) {
	conditions := p.GetConditions()
	if meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionExported) {
		return true, nil
	}
	placed := meta.FindStatusCondition(conditions, v1alpha1.ConditionPlaced)
	// A placed partition may still show the answer of an earlier attempt.
	if p.GetTargetNode() == "" && placed != nil && placed.Status == metav1.ConditionFalse && placed.Reason == v1alpha1.ReasonNoCandidate {
		return false, refusef(errNoCapacity, "%s", placed.Message)
	}
	for _, c := range conditions {
		if c.Status != metav1.ConditionFalse || !terminal[c.Type][c.Reason] {
			continue
		}
		kind := errFailed
		if c.Reason == v1alpha1.ReasonNoSpace || c.Reason == v1alpha1.ReasonStorageNodeSilent {
			kind = errNoCapacity
		}
		return false, refusef(kind, "%s", describe(&c))
	}
	if p.IsFailed() {
		return false, refusef(errFailed, "failed: %s", progress(p))
	}
	return false, nil
}

// progress says, for one who ran out of time, what the volume waits for.
func progress(p v1alpha1.Slice) string {
	if v := model.Of(p); v.Filling() && v.Mirror.Status.Rebuild != "" && !slices.ContainsFunc(v.Replicas, func(r v1alpha1.Replica) bool { return r.Unreadable != nil }) {
		return v.Mirror.Status.Rebuild + " of the data is copied"
	}
	for _, kind := range []string{
		v1alpha1.ConditionPlaced, v1alpha1.ConditionClaimAuthorized, v1alpha1.ConditionProvisioned, v1alpha1.ConditionExported,
	} {
		if c := meta.FindStatusCondition(p.GetConditions(), kind); c != nil && c.Status != metav1.ConditionTrue {
			return describe(c)
		}
	}
	if p.GetTargetNode() == "" {
		return "not placed yet " + errortext.AwaitsManager
	}
	if v1alpha1.Deleting(p) {
		return awaitingAgent("not erased yet", p.GetTargetNode())
	}
	return awaitingAgent("not exported yet", p.GetTargetNode())
}

// growthRefusal is distort-agent's final answer to the size that the spec now
// asks for, errNoCapacityToExpand; nil as long as there is none.
func growthRefusal(p v1alpha1.Slice) error {
	c := meta.FindStatusCondition(p.GetConditions(), v1alpha1.ConditionResized)
	if p.GetSize() <= p.GetActualSize() || c == nil || c.Status != metav1.ConditionFalse ||
		c.Reason != v1alpha1.ReasonGrowthNoSpace || c.ObservedGeneration != p.GetGeneration() {
		return nil
	}
	return refusef(errNoCapacityToExpand, "%s", c.Message)
}

// growth says what a volume waits for that is to have more space.
func growth(p v1alpha1.Slice) string {
	if meta.IsStatusConditionTrue(p.GetConditions(), v1alpha1.ConditionMigrating) {
		return describe(meta.FindStatusCondition(p.GetConditions(), v1alpha1.ConditionMigrating))
	}
	if c := meta.FindStatusCondition(p.GetConditions(), v1alpha1.ConditionResized); c != nil && c.ObservedGeneration == p.GetGeneration() {
		return describe(c)
	}
	return awaitingAgent(fmt.Sprintf("%d of %d bytes so far", p.GetActualSize(), p.GetSize()), p.GetTargetNode())
}

// exportedBy reports whether the status describes an export of this node. A volume that has moved from a
// node that is off keeps that node's status, of an earlier generation, until the new agent writes its own.
func exportedBy(p v1alpha1.Slice, node string) bool {
	c := meta.FindStatusCondition(p.GetConditions(), v1alpha1.ConditionExported)
	return p.GetTargetNode() == node && c != nil && c.Status == metav1.ConditionTrue && c.ObservedGeneration >= p.GetGeneration()
}

// granted reports whether the target admits the host of this attachment.
func granted(a *v1alpha1.NVMeVolumeAttachment) (bool, error) {
	c := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAccessReady)
	// What was observed of an earlier lifetime says nothing about this one.
	if c == nil || a.Status.ObservedAttachmentID != a.Spec.AttachmentID {
		return false, nil
	}
	if c.Reason == v1alpha1.ReasonVolumeMismatch {
		return false, refusef(errFailed, "%s", describe(c))
	}
	// Only the node can accept a lost cache, which it does when it stages the volume.
	return c.Status == metav1.ConditionTrue || c.Reason == v1alpha1.ReasonWriteCacheLost, nil
}

// access says what an attachment waits for.
func access(a *v1alpha1.NVMeVolumeAttachment) string {
	if c := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAccessReady); c != nil {
		return describe(c)
	}
	return awaitingAgent("no answer yet", a.Spec.TargetNode)
}

func describe(c *metav1.Condition) string {
	return fmt.Sprintf("%s=%s, %s: %s", c.Type, c.Status, c.Reason, c.Message)
}

// awaitingAgent adds to a state which agent has to change it.
func awaitingAgent(state, node string) string {
	return state + " " + errortext.AwaitsAgent + node + ")"
}
