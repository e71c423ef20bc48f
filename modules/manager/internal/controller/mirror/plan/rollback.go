package plan

import (
	"slices"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// clockTolerance is how far the clock of a node may be ahead.
const clockTolerance = time.Minute

// distrustRolledBack makes all replicas stale when a storage node knows of a later state than the objects have.
// The replica with the latest writes may be on a node that is silent, or may be one that the objects do not know,
// so an administrator must choose.
func distrustRolledBack(v *view.Volume) {
	members := v.NotRemoving()
	if !slices.ContainsFunc(members, reportsRollback) {
		return
	}
	for _, r := range members {
		message := "the objects are older than the replicas"
		if reportsRollback(r) {
			at := r.Facts().Object.GetAnnotations()[v1alpha1.RolledBackAnnotation]
			message += "; its node knows that it was current at " + at + ", when another replica was not"
		}
		if r.Status.State != v1alpha1.ReplicaStale || r.Status.Message != message {
			setState(r, v1alpha1.ReplicaStale, message)
		}
	}
}

// reportsRollback reports whether a replica's node knows of a state that is later than the administrator's last choice.
func reportsRollback(r view.Replica) bool {
	object := r.Facts().Object
	if object == nil || r.IsCloneTarget() {
		return false
	}
	reported := v1alpha1.TimeIn(object, v1alpha1.RolledBackAnnotation)
	chosen := v1alpha1.TimeIn(r.Volume.Mirror, v1alpha1.ChosenAnnotation)
	// No node knows of the future, and no choice could settle such a report.
	plausible := reported.Before(r.Volume.Now.Add(clockTolerance))
	return plausible && reported.After(chosen)
}
