package plan

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// setMigrating reports the migration that is being copied, or else the first one.
func (p conditionPhases) setMigrating(isolated bool) {
	if reason, message, migrating := describeMigration(p.volume.NotRemoving(), isolated); migrating {
		p.set(v1alpha1.ConditionMigrating, metav1.ConditionTrue, reason, message)
		return
	}
	m := p.volume.Mirror
	requested := m.Spec.Migration != nil || m.Spec.Backend != nil
	reported := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionMigrating) != nil
	if requested || reported {
		p.set(v1alpha1.ConditionMigrating, metav1.ConditionFalse, v1alpha1.ReasonSettled, "no replica has to migrate")
	}
}

// describeMigration returns the reason and the message of the condition Migrating, if one of the members is misplaced.
func describeMigration(members []view.Replica, isolated bool) (reason, message string, migrating bool) {
	for _, r := range members {
		why, misplaced := r.Misplaced()
		if !misplaced {
			continue
		}
		state, detail := migrationState(r, isolated)
		copyBegun := state == v1alpha1.ReasonCopying || state == v1alpha1.ReasonUnreadable
		if migrating && !copyBegun {
			continue
		}
		migrating = true
		reason = state
		message = fmt.Sprintf("replica %s on node %s migrates, because %s; %s", r.Status.Name, r.Status.Node, why, detail)
	}
	return reason, message, migrating
}

// migrationState says how far the migration of a misplaced replica has got.
func migrationState(r view.Replica, isolated bool) (reason, detail string) {
	v := r.Volume
	if v.NeedsRestart() {
		return v1alpha1.ReasonRestartRequired, restartAdvice
	}
	if placed, unplaced := r.ReplacementUnplaced(); unplaced {
		return v1alpha1.ReasonNoDestination, placed.Message
	}
	next, listed := r.Replacement()
	switch {
	case len(v.Sources()) == 0:
		return migrationWaits("a current replica")
	case r.Indispensable():
		return migrationWaits("a repair, because the replicas differ and this one may be right; see kubectl distort repair " + v.Mirror.Name)
	case v.Bypassed():
		return migrationWaits("node " + v.Origin().Others[0].Spec.NodeID + " to use the relay of the holder; restart the pods of both nodes if this lasts")
	case v.Unopened():
		return migrationWaits("node " + v.Mirror.Status.Holder.NodeID + " to open the mirror")
	case !listed || next.Status.Node == "":
		return migrationWaits("the new replica to be placed")
	}
	return replacementState(next, isolated)
}

// replacementState says how far the copy to the placed replacement of a misplaced replica has got.
func replacementState(next view.Replica, isolated bool) (reason, detail string) {
	if why, unavailable := next.Unavailable(); unavailable {
		return migrationWaits("the new replica on node " + next.Status.Node + ": " + why)
	}
	switch {
	case isolated:
		return migrationWaits(isolatedAdvice)
	case next.Status.Unreadable != nil:
		return v1alpha1.ReasonUnreadable, "it waits for " + unreadableAdvice(next.Volume.Mirror.Name, next.Status.Unreadable)
	case next.Status.State == v1alpha1.ReplicaSyncing:
		return v1alpha1.ReasonCopying, "it is copied to node " + next.Status.Node
	case next.Current():
		return migrationWaits("the switch to the new replica")
	case next.Status.FailedRebuilds > 0:
		return migrationWaits("another attempt: " + next.Status.Message)
	}
	return migrationWaits("its turn")
}

func migrationWaits(what string) (reason, detail string) {
	return v1alpha1.ReasonMigrationWaiting, "it waits for " + what
}
