package view

import (
	"slices"
	"time"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Volume is a VolumeMirror with everything that was read for it.
type Volume struct {
	Mirror *v1alpha1.VolumeMirror
	// Facts has the facts of each replica by its name. It includes objects that the status does not list yet.
	Facts map[string]Facts
	// PromisedDomains are the network domains of the PersistentVolume. They are empty while there is none.
	PromisedDomains eligibility.Domains
	// LostHolder is the node of the holder if that node is unreachable, and empty otherwise.
	LostHolder string
	// Source is the volume that AwaitedSource names, or nil. Nothing changes it.
	Source *Volume
	// Following says whether a replica moves to the node of the volume's pod. Each reconcile computes it.
	Following Following
	// Now is the time of the reconcile.
	Now time.Time
}

// Replica returns the replica that the status lists under this name.
func (v *Volume) Replica(name string) (r Replica, listed bool) {
	status := v.Mirror.Status.Replica(name)
	if status == nil {
		return Replica{}, false
	}
	return Replica{Volume: v, Status: status}, true
}

// Replicas returns all replicas that the status lists.
func (v *Volume) Replicas() []Replica {
	var all []Replica
	for i := range v.Mirror.Status.Replicas {
		all = append(all, Replica{Volume: v, Status: &v.Mirror.Status.Replicas[i]})
	}
	return all
}

// NotRemoving returns the replicas that are not being removed.
func (v *Volume) NotRemoving() []Replica {
	return slices.DeleteFunc(v.Replicas(), Replica.Removing)
}

// In returns the replicas that have this state.
func (v *Volume) In(state v1alpha1.ReplicaState) []Replica {
	return filter(v.Replicas(), func(r Replica) bool { return r.Status.State == state })
}

// Sources returns the replicas from which data can be copied: those that are current and available.
func (v *Volume) Sources() []Replica {
	return filter(v.Replicas(), Replica.IsSource)
}

// Creating reports whether the volume is still being created, so that it holds no data yet.
func (v *Volume) Creating() bool {
	return !v1alpha1.MayHoldData(v.Mirror)
}

// Deleting reports whether the mirror's deletion is to be carried out.
func (v *Volume) Deleting() bool {
	return v1alpha1.Deleting(v.Mirror)
}

// Published reports whether the holder has the volume for its pods.
func (v *Volume) Published() bool {
	holder := v.Mirror.Status.Holder
	return holder != nil && holder.Published
}

// Unopened reports whether pods may write to the volume without a mirror device that can get more legs.
// Nothing can be copied then.
func (v *Volume) Unopened() bool {
	return v.Bypassed() || v.Published() && (!v.Mirror.Status.Open || v.Mirror.Status.NeedsRestart)
}

// NeedsRestart reports whether the volume stays unopened until its pod is restarted.
func (v *Volume) NeedsRestart() bool {
	return v.Published() && v.Mirror.Status.NeedsRestart
}

// Lost reports whether only an administrator can give the volume a current replica.
func (v *Volume) Lost() bool {
	for _, r := range v.In(v1alpha1.ReplicaCurrent) {
		if f := r.Facts(); f.HasLiveObject() && !f.Object.IsFailed() {
			return false
		}
	}
	return !v.Creating()
}

// Missing returns how many more replicas the volume needs now. The result is negative if it has too many.
func (v *Volume) Missing() int32 {
	missing := v.Mirror.Spec.Replicas
	if initial := v.Mirror.Spec.InitialReplicas; initial != 0 && v.Creating() {
		missing = min(missing, initial)
	}
	for _, r := range v.NotRemoving() {
		if r.Status.Replaces == "" && !r.Temporary() {
			missing--
		}
	}
	return missing
}

// filter returns the replicas for which keep reports true, in a new slice.
func filter(replicas []Replica, keep func(Replica) bool) []Replica {
	var kept []Replica
	for _, r := range replicas {
		if keep(r) {
			kept = append(kept, r)
		}
	}
	return kept
}
