package mirror

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func (p *plan) set(kind string, is bool, reason, message string) {
	c := metav1.Condition{
		Type: kind, Status: metav1.ConditionFalse, Reason: reason, Message: message, ObservedGeneration: p.Generation, LastTransitionTime: metav1.NewTime(p.now),
	}
	if is {
		c.Status = metav1.ConditionTrue
	}
	meta.SetStatusCondition(&p.Status.Conditions, c)
}

// setConditions sums up those of the replicas, so that distort-csi can wait for a mirror as for any volume.
func (p *plan) setConditions() {
	creating := !v1alpha1.MayHoldData(p.VolumeMirror)
	for _, kind := range []string{v1alpha1.ConditionPlaced, v1alpha1.ConditionProvisioned} {
		p.repeat(kind, func(v1alpha1.Slice, *metav1.Condition) bool { return creating })
	}
	p.repeat(v1alpha1.ConditionResized, func(v v1alpha1.Slice, c *metav1.Condition) bool {
		if p.cramped(v) && p.unplaced(p.replacementOf(p.Status.Replica(v.GetName()))) == nil {
			return false // it is on its way to where it fits
		}
		return p.GetSize() > p.Status.Size && v.GetSize() == p.GetSize() && c.ObservedGeneration == v.GetGeneration()
	})
	p.repeat(v1alpha1.ConditionModified, func(v v1alpha1.Slice, c *metav1.Condition) bool {
		return v.GetAttributes() == p.GetAttributes() && c.ObservedGeneration == v.GetGeneration()
	})
	p.setAccessReady()
	p.setMigrating()
	p.setVerified()
	switch troubles := p.troubles(); {
	case v1alpha1.Deleting(p):
		p.set(v1alpha1.ConditionExported, false, v1alpha1.ReasonDeleting, "the volume is being deleted")
		meta.RemoveStatusCondition(&p.Status.Conditions, v1alpha1.ConditionReplicated)
	case p.filling() && p.IsCarved() && !p.lost(): // after a restore of etcd, a lost seed may have been copied and removed
		p.setFilling(troubles)
	case p.lost():
		message := fmt.Sprintf("no replica is known to have all writes; choose one with: kubectl distort use-replica %s", p.Name)
		p.set(v1alpha1.ConditionExported, false, v1alpha1.ReasonNoCurrentReplica, message)
		p.set(v1alpha1.ConditionReplicated, false, v1alpha1.ReasonNoCurrentReplica, message)
	case creating && slices.ContainsFunc(p.members(), func(r *v1alpha1.Replica) bool { return p.facts[r.Name].silent }):
		// distort-csi starts again, without that node.
		p.set(v1alpha1.ConditionExported, false, v1alpha1.ReasonStorageNodeSilent, troubles)
	case p.awaitsGuest():
		reason, message := p.guestProgress()
		p.set(v1alpha1.ConditionExported, false, reason, message)
	case !p.IsCarved():
		p.set(v1alpha1.ConditionExported, false, v1alpha1.ReasonDegraded, "the replicas are being created")
	case len(p.sources()) == 0:
		p.set(v1alpha1.ConditionExported, false, v1alpha1.ReasonDegraded, "no current replica is available: "+troubles)
		p.setReplicated(troubles)
	default:
		p.set(v1alpha1.ConditionExported, true, v1alpha1.ReasonExported, "a current replica is exported")
		p.setReplicated(troubles)
	}
	if v1alpha1.Retained(p.VolumeMirror) {
		p.set(v1alpha1.ConditionRetained, true, v1alpha1.ReasonDeletionNotConfirmed,
			fmt.Sprintf("to delete it with its data: kubectl annotate volumemirror %s %s=%s", p.Name, v1alpha1.ConfirmDeleteAnnotation, p.UID))
	}
}

// lost reports whether only an administrator can give the volume a current replica.
func (p *plan) lost() bool {
	for _, r := range p.Status.In(v1alpha1.ReplicaCurrent) {
		if v := p.facts[r.Name].volume; v != nil && !v1alpha1.Deleting(v) && !v.IsFailed() {
			return false
		}
	}
	return v1alpha1.MayHoldData(p.VolumeMirror)
}

// repeat gives the mirror the condition of the first replica that has it False, where that applies.
func (p *plan) repeat(kind string, applies func(v1alpha1.Slice, *metav1.Condition) bool) {
	for _, r := range p.members() {
		v := p.facts[r.Name].volume
		if v == nil || p.IsCarved() && r.State != v1alpha1.ReplicaCurrent {
			continue
		}
		if c := firstFalse(v, kind); c != nil && applies(v, c) {
			p.set(kind, false, c.Reason, "replica "+r.Name+": "+c.Message)
			return
		}
	}
	meta.RemoveStatusCondition(&p.Status.Conditions, kind)
}

// setAccessReady says what a holder waits for, to be admitted or to be fenced.
func (p *plan) setAccessReady() {
	for _, r := range p.Status.In(v1alpha1.ReplicaCurrent) {
		if a := p.facts[r.Name].attachment; p.published() && !r.Granted && a != nil {
			if c := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAccessReady); c != nil && c.Status != metav1.ConditionTrue {
				p.set(v1alpha1.ConditionAccessReady, false, c.Reason, "replica "+r.Name+": "+c.Message)
				return
			}
		}
	}
	meta.RemoveStatusCondition(&p.Status.Conditions, v1alpha1.ConditionAccessReady)
}

// troubles names the replicas that are not current and available. It has no progress, so it seldom changes.
func (p *plan) troubles() string {
	var all []string
	for _, r := range p.members() {
		name, why := "replica "+r.Name, p.unavailable(r)
		if r.Node != "" {
			name += " on node " + r.Node
		}
		switch {
		case r.Unreadable != nil:
			all = append(all, name+" waits for "+p.decision(r.Unreadable))
		case r.State == v1alpha1.ReplicaSyncing:
			all = append(all, name+" is being rebuilt")
		case r.State == v1alpha1.ReplicaStale:
			all = append(all, name+" is stale: "+cmp.Or(why, r.Message))
		case why != "":
			all = append(all, name+" is unavailable: "+why)
		}
	}
	if p.unopened() && p.Status.NeedsRestart {
		all = append(all, restartAdvice)
	}
	if p.isolated {
		all = append(all, "the copy waits for "+isolatedAdvice)
	}
	return strings.Join(all, "; ")
}

// decision is what a rebuild waits for that lacks unreadable data.
func (p *plan) decision(u *v1alpha1.UnreadableData) string {
	where := ""
	if len(u.Ranges) > 0 {
		where = fmt.Sprint(", the first at offset ", u.Ranges[0].Offset)
	}
	return fmt.Sprintf("your decision: no current replica can read %d bytes%s; see kubectl distort skip-unreadable %s", u.Bytes, where, p.Name)
}

func (p *plan) setReplicated(troubles string) {
	current, reason := len(p.Status.In(v1alpha1.ReplicaCurrent)), v1alpha1.ReasonDegraded
	message := fmt.Sprintf("%d of %d replicas are current", min(current, int(p.Spec.Replicas)), p.Spec.Replicas)
	switch {
	case len(p.sources()) >= int(p.Spec.Replicas):
		p.set(v1alpha1.ConditionReplicated, true, v1alpha1.ReasonReplicated, message)
		return
	case current < int(p.Spec.MinCurrentReplicas):
		reason, message = v1alpha1.ReasonTooFewReplicas, fmt.Sprintf("%s, and writes wait for %d", message, p.Spec.MinCurrentReplicas)
	case len(rebuildingNodes(p.VolumeMirror)) > 0:
		reason = v1alpha1.ReasonRebuilding
	}
	p.set(v1alpha1.ConditionReplicated, false, reason, strings.TrimSuffix(message+"; "+troubles, "; "))
}
