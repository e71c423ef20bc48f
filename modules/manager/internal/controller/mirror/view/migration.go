package view

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// A migration is the replacement of a replica that works. Whatever takes its reason away cancels it.

// Misplaced reports whether the replica must be migrated, and why.
func (r Replica) Misplaced() (why string, misplaced bool) {
	m := r.Volume.Mirror
	f := r.Facts()
	switch {
	case f.Object == nil, !m.IsCarved(), r.Temporary():
		return "", false
	case migrates(m.Spec.Migration, r.Status.Name):
		return "its migration was requested", true
	case backend.Of(f.Object) != backend.Of(m):
		return "the volume has got another backend", true
	case r.NeedsMoveToExpand():
		return "it cannot expand in place", true
	case f.Evacuation != NotEvacuated:
		return string(f.Evacuation), true
	case migrates(r.Volume.Following.Migration, r.Status.Name):
		return "it follows its pod to node " + r.Volume.Following.Migration.To, true
	}
	return "", false
}

// migrates reports whether a migration, which may be nil, is that of the named replica.
func migrates(migration *v1alpha1.Migration, replica string) bool {
	return migration != nil && migration.Replica == replica
}

// MayStay reports whether the replica does not have to be migrated.
func (r Replica) MayStay() bool {
	_, misplaced := r.Misplaced()
	return !misplaced
}

// NeedsMoveToExpand reports whether the replica must move to get the wanted size, and is allowed to.
func (r Replica) NeedsMoveToExpand() bool {
	m := r.Volume.Mirror
	f := r.Facts()
	resized, refused := f.FirstFalse(v1alpha1.ConditionResized)
	if !refused {
		return false
	}
	if resized.Reason != v1alpha1.ReasonGrowthNoSpace || resized.ObservedGeneration != f.Object.GetGeneration() {
		return false
	}
	return f.Object.GetActualSize() < m.GetSize() && v1alpha1.PlacementOf(m).MoveToExpand
}

// ReadyToMigrate reports whether the replica is misplaced, and nothing keeps its migration from beginning.
func (r Replica) ReadyToMigrate() bool {
	switch {
	case r.MayStay():
		return false
	case r.Status.Replaces != "", r.Status.Leaving:
		return false // The replica is already part of a replacement or of a removal.
	case r.Volume.Unopened(), r.Facts().BeingCopied, r.Indispensable():
		return false
	}
	return true
}

// Misdirected reports whether an unfinished replacement would not end where the volume is wanted now.
func (r Replica) Misdirected() bool {
	object := r.Facts().Object
	if object == nil || r.Current() {
		return false
	}
	wanted, _ := r.Volume.Destination(r.Status.Replaces)
	return !r.MayStay() || object.GetAnnotations()[v1alpha1.DestinationAnnotation] != wanted
}

// ReplacementUnplaced returns the condition Placed of the replica's replacement, if no drive or pool has capacity for it.
func (r Replica) ReplacementUnplaced() (placed *metav1.Condition, unplaced bool) {
	next, listed := r.Replacement()
	if !listed {
		return nil, false
	}
	return next.Facts().FirstFalse(v1alpha1.ConditionPlaced)
}

// Destination returns the v1alpha1.DestinationAnnotation for the replacement of the named replica, if the spec
// requests the migration of that replica, or if the replica follows its pod.
func (v *Volume) Destination(replaced string) (destination string, requested bool) {
	request := v.Mirror.Spec.Migration
	if !migrates(request, replaced) {
		request = v.Following.Migration
	}
	if !migrates(request, replaced) {
		return "", false
	}
	if request.To != "" {
		return request.To, true
	}
	return "!" + model.StorageOf(v.Facts[replaced].Object).ID(), true
}
