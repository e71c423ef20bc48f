package view

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Replica is one entry of status.replicas. Two values are equal if they stand for the same entry.
//
// Status points into the slice, so a Replica must not be kept while an entry is added or dropped.
type Replica struct {
	Volume *Volume
	Status *v1alpha1.Replica
}

// Facts returns what was read about the replica.
func (r Replica) Facts() Facts {
	return r.Volume.Facts[r.Status.Name]
}

// Current reports whether the replica has every write that was acknowledged.
func (r Replica) Current() bool {
	return r.Status.State == v1alpha1.ReplicaCurrent
}

// Removing reports whether the replica is being removed.
func (r Replica) Removing() bool {
	return r.Status.State == v1alpha1.ReplicaRemoving
}

// AwaitsCreation reports whether the replica has never had an object.
func (r Replica) AwaitsCreation() bool {
	return r.Facts().Object == nil && r.Status.UID == ""
}

// IsSource reports whether the replica is current and available.
func (r Replica) IsSource() bool {
	return r.Current() && r.Available()
}

// Temporary reports whether the replica is only listed for a copy. Such a replica does not count, and is never replaced.
func (r Replica) Temporary() bool {
	return r.IsSeed() || r.IsCloneTarget()
}

// Replaced returns the replica whose place this one is to take.
func (r Replica) Replaced() (old Replica, listed bool) {
	return r.Volume.Replica(r.Status.Replaces)
}

// Replacement returns the replica that is to take this replica's place.
func (r Replica) Replacement() (next Replica, listed bool) {
	for _, other := range r.Volume.NotRemoving() {
		if other.Status.Replaces == r.Status.Name {
			return other, true
		}
	}
	return Replica{}, false
}

// Available reports whether the replica is exported at the volume's size by a storage node that has a heartbeat. It does not
// say whether the replica is current, or whether the holder reaches it.
func (r Replica) Available() bool {
	_, unavailable := r.Unavailable()
	return !unavailable
}

// Unavailable reports whether the replica cannot be used now, and why.
func (r Replica) Unavailable() (why string, unavailable bool) {
	f := r.Facts()
	switch {
	case r.AwaitsCreation():
		return "it is not created yet", true
	case !f.HasLiveObject():
		return "its object was deleted", true
	case f.Silent:
		return "its storage node is silent", true
	case !meta.IsStatusConditionTrue(f.Object.GetConditions(), v1alpha1.ConditionExported):
		return whyNotExported(f), true
	case f.Object.GetActualSize() < r.Volume.Mirror.Status.Size:
		return "it is not expanded yet", true
	}
	return "", false
}

func whyNotExported(f Facts) string {
	c, found := f.FirstFalse(v1alpha1.ConditionPlaced, v1alpha1.ConditionClaimAuthorized, v1alpha1.ConditionProvisioned, v1alpha1.ConditionExported)
	if !found {
		return "it is not exported yet"
	}
	return c.Reason + ": " + c.Message
}

// Indispensable reports whether the replica may be the only one with the right data, according to the last
// verification. Such a replica stays until the repair.
func (r Replica) Indispensable() bool {
	last := r.Volume.Mirror.Status.Verification
	if last == nil || last.DifferentBytes == 0 {
		return false
	}
	if r.Status.Name == last.Outlier {
		return false
	}
	compared := filter(r.Volume.In(v1alpha1.ReplicaCurrent), func(other Replica) bool {
		return slices.Contains(last.Replicas, other.Status.Name)
	})
	return len(compared) > 1 && slices.Contains(compared, r)
}
