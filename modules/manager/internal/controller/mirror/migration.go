package mirror

import (
	"cmp"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// misplaced says why a replica must be migrated; it is empty if it may stay. A migration is a replacement of a
// replica that works, and is cancelled by whatever takes its reason away.
func (p *plan) misplaced(r *v1alpha1.Replica) string {
	switch f := p.facts[r.Name]; {
	case f.volume == nil || !p.IsCarved() || p.temporary(r.Name):
		return ""
	case p.destination(r.Name) != "":
		return "its migration was requested"
	case backend.Of(f.volume) != backend.Of(p.VolumeMirror):
		return "the volume has got another backend"
	case p.cramped(f.volume):
		return "it cannot expand in place"
	default:
		return f.evacuated
	}
}

// cramped reports whether a replica must move to get the wanted size, and may.
func (p *plan) cramped(v v1alpha1.Slice) bool {
	c := firstFalse(v, v1alpha1.ConditionResized)
	return c != nil && c.Reason == v1alpha1.ReasonGrowthNoSpace && c.ObservedGeneration == v.GetGeneration() &&
		v.GetActualSize() < p.GetSize() && v1alpha1.PlacementOf(p.VolumeMirror).MoveToExpand
}

// destination is the v1alpha1.DestinationAnnotation for the replacement of a replica.
func (p *plan) destination(replaced string) string {
	if wish := p.Spec.Migration; wish != nil && wish.Replica == replaced {
		return cmp.Or(wish.To, "!"+model.StorageOf(p.facts[replaced].volume).ID())
	}
	return ""
}

// misdirected reports whether an unfinished replacement would not end where the volume is wanted now.
func (p *plan) misdirected(r *v1alpha1.Replica) bool {
	v := p.facts[r.Name].volume
	return v != nil && r.State != v1alpha1.ReplicaCurrent && (p.misplaced(r) != "" || v.GetAnnotations()[v1alpha1.DestinationAnnotation] != p.destination(r.Replaces))
}

// unopened reports whether pods may write to the volume without a mirror that can get more legs, so that nothing can be copied.
func (p *plan) unopened() bool { return p.published() && (!p.Status.Open || p.Status.NeedsRestart) }

// unplaced returns the condition Placed of a replica for which there is no room, or nil. The replica may be nil.
func (p *plan) unplaced(r *v1alpha1.Replica) *metav1.Condition {
	if r == nil || p.facts[r.Name].volume == nil {
		return nil
	}
	return firstFalse(p.facts[r.Name].volume, v1alpha1.ConditionPlaced)
}

// restartAdvice is for a mirror with status.needsRestart.
const restartAdvice = "restart its pod once: an earlier version has staged the volume, and no mirror can be put under it"

// setMigrating reports the migration that is being copied, or else the first one.
func (p *plan) setMigrating() {
	var reason, message string
	for _, r := range p.members() {
		why := p.misplaced(r)
		if why == "" {
			continue
		}
		if state, detail := p.migrationState(r); reason == "" || state == v1alpha1.ReasonCopying || state == v1alpha1.ReasonUnreadable {
			reason, message = state, fmt.Sprintf("replica %s on node %s migrates, because %s; %s", r.Name, r.Node, why, detail)
		}
	}
	switch {
	case reason != "":
		p.set(v1alpha1.ConditionMigrating, true, reason, message)
	case p.Spec.Migration != nil, p.Spec.Backend != nil, meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionMigrating) != nil:
		p.set(v1alpha1.ConditionMigrating, false, v1alpha1.ReasonSettled, "no replica has to migrate")
	}
}

func (p *plan) migrationState(r *v1alpha1.Replica) (reason, detail string) {
	switch next := p.replacementOf(r); {
	case p.unopened() && p.Status.NeedsRestart:
		return v1alpha1.ReasonRestartRequired, restartAdvice
	case p.unplaced(next) != nil:
		return v1alpha1.ReasonNoDestination, p.unplaced(next).Message
	case len(p.sources()) == 0:
		detail = "a current replica"
	case p.indispensable(r):
		detail = "a repair, because the replicas differ and this one may be right; see kubectl distort repair " + p.Name
	case p.unopened():
		detail = "node " + p.Status.Holder.NodeID + " to open the mirror"
	case next == nil || next.Node == "":
		detail = "the new replica to be placed"
	case p.unavailable(next) != "":
		detail = "the new replica on node " + next.Node + ": " + p.unavailable(next)
	case p.isolated:
		detail = isolatedAdvice
	case next.Unreadable != nil:
		return v1alpha1.ReasonUnreadable, "it waits for " + p.decision(next.Unreadable)
	case next.State == v1alpha1.ReplicaSyncing:
		return v1alpha1.ReasonCopying, "it is copied to node " + next.Node
	case next.State == v1alpha1.ReplicaCurrent:
		detail = "the switch to the new replica"
	case next.FailedRebuilds > 0:
		detail = "another attempt: " + next.Message
	default:
		detail = "its turn"
	}
	return v1alpha1.ReasonMigrationWaiting, "it waits for " + detail
}
