package plan

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// conditionPhases describe the decided status in the mirror's conditions.
type conditionPhases struct {
	volume  *view.Volume
	requeue *requeueTime
}

// setTakeOverWaiting says why the origin cannot become a replica yet.
func (p conditionPhases) setTakeOverWaiting(obstacle string) {
	p.set(v1alpha1.ConditionExported, metav1.ConditionFalse, v1alpha1.ReasonMigrationWaiting, obstacle)
	p.set(v1alpha1.ConditionMigrating, metav1.ConditionTrue, v1alpha1.ReasonMigrationWaiting, obstacle)
}

// update sets all conditions. They sum up the conditions of the replicas, so that distort-csi can wait for a mirror as
// for any volume. If isolated is true, the messages say that no storage node reaches the others.
func (p conditionPhases) update(isolated bool) {
	p.repeat(v1alpha1.ConditionPlaced, delaysCreation)
	p.repeat(v1alpha1.ConditionProvisioned, delaysCreation)
	p.repeat(v1alpha1.ConditionResized, refusesExpansion)
	p.repeat(v1alpha1.ConditionModified, refusesAttributes)
	p.setAccessReady()
	p.setMigrating(isolated)
	p.setVerified()
	p.setExportedAndReplicated(describeProblems(p.volume, isolated))
	p.setRetained()
}

func (p conditionPhases) set(conditionType string, status metav1.ConditionStatus, reason, message string) {
	m := p.volume.Mirror
	meta.SetStatusCondition(&m.Status.Conditions, metav1.Condition{
		Type:               conditionType,
		Status:             status,
		Reason:             reason,
		Message:            message,
		ObservedGeneration: m.Generation,
		LastTransitionTime: metav1.NewTime(p.volume.Now),
	})
}

func (p conditionPhases) unset(conditionType string) {
	meta.RemoveStatusCondition(&p.volume.Mirror.Status.Conditions, conditionType)
}

// repeat gives the mirror the condition of the first replica that has it False, if that applies to the volume.
// Once the volume is created, only current replicas count.
func (p conditionPhases) repeat(conditionType string, applies func(view.Replica, *metav1.Condition) bool) {
	for _, r := range p.volume.NotRemoving() {
		if p.volume.Mirror.IsCarved() && !r.Current() {
			continue
		}
		if c, found := r.Facts().FirstFalse(conditionType); found && applies(r, c) {
			p.set(conditionType, metav1.ConditionFalse, c.Reason, "replica "+r.Status.Name+": "+c.Message)
			return
		}
	}
	p.unset(conditionType)
}

// delaysCreation reports whether a replica's condition Placed or Provisioned applies to the volume.
func delaysCreation(r view.Replica, _ *metav1.Condition) bool {
	return r.Volume.Creating()
}

// refusesExpansion reports whether a replica's condition Resized refuses the size that the volume waits for.
func refusesExpansion(r view.Replica, resized *metav1.Condition) bool {
	if _, unplaced := r.ReplacementUnplaced(); r.NeedsMoveToExpand() && !unplaced {
		return false // The replica is on its way to where it fits.
	}
	m := r.Volume.Mirror
	if m.GetSize() <= m.Status.Size {
		return false
	}
	object := r.Facts().Object
	return object.GetSize() == m.GetSize() && resized.ObservedGeneration == object.GetGeneration()
}

// refusesAttributes reports whether a replica's condition Modified refuses the attributes that the volume should have.
func refusesAttributes(r view.Replica, modified *metav1.Condition) bool {
	object := r.Facts().Object
	return object.GetAttributes() == r.Volume.Mirror.GetAttributes() && modified.ObservedGeneration == object.GetGeneration()
}

// setAccessReady says what the holder of a pod waits for, to be admitted or to be fenced.
func (p conditionPhases) setAccessReady() {
	if !p.volume.Published() {
		p.unset(v1alpha1.ConditionAccessReady)
		return
	}
	for _, r := range p.volume.In(v1alpha1.ReplicaCurrent) {
		a := r.Facts().Attachment
		if a == nil || r.Status.Granted {
			continue
		}
		ready := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAccessReady)
		if ready != nil && ready.Status != metav1.ConditionTrue {
			p.set(v1alpha1.ConditionAccessReady, metav1.ConditionFalse, ready.Reason, "replica "+r.Status.Name+": "+ready.Message)
			return
		}
	}
	p.unset(v1alpha1.ConditionAccessReady)
}

// setRetained says how to confirm the deletion of a protected volume.
func (p conditionPhases) setRetained() {
	m := p.volume.Mirror
	if !v1alpha1.Retained(m) {
		return
	}
	message := fmt.Sprintf("to delete it with its data: kubectl annotate volumemirror %s %s=%s", m.Name, v1alpha1.ConfirmDeleteAnnotation, m.UID)
	p.set(v1alpha1.ConditionRetained, metav1.ConditionTrue, v1alpha1.ReasonDeletionNotConfirmed, message)
}
