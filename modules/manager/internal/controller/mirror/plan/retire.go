package plan

import (
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// retirementPhases remove the replicas that the volume does not need.
type retirementPhases struct {
	volume  *view.Volume
	requeue *requeueTime
}

// remove marks a replica for deletion.
func remove(r view.Replica, why string) {
	setState(r, v1alpha1.ReplicaRemoving, why)
}

// dismiss removes a replica that may be in use. Its holder is asked first, and then records it as stale: I/O would
// pause until the holder noticed a fence, and only the holder knows that the other replicas still work.
func dismiss(r view.Replica, why string) {
	stillNeeded := r.Facts().BeingCopied || r.Indispensable()
	if r.Available() && stillNeeded {
		return
	}
	podsWrite := r.Volume.Published() && r.Volume.Mirror.Status.Open
	if r.IsSource() && podsWrite {
		r.Status.Leaving = true
		return
	}
	remove(r, why)
}

// removeAll removes the replicas of a volume that is being deleted.
func (p retirementPhases) removeAll() {
	for _, r := range p.volume.NotRemoving() {
		remove(r, "the volume is being deleted")
	}
}

// retire removes the replicas that are not needed. It decides again each time which replicas are asked to leave.
func (p retirementPhases) retire() {
	for _, r := range p.volume.NotRemoving() {
		r.Status.Leaving = false
	}
	retireCloneTarget(p.volume)
	p.removeOverconstrained()
	p.removeSeed()
	if len(p.volume.Sources()) == 0 {
		return
	}
	for _, r := range p.volume.NotRemoving() {
		p.endReplacement(r)
	}
	p.removeSurplus()
}

// removeOverconstrained removes the unplaced replicas that ask for too many network domains.
func (p retirementPhases) removeOverconstrained() {
	for _, r := range p.volume.NotRemoving() {
		if r.Overconstrained() {
			remove(r, "the volume needs fewer network domains")
		}
	}
}

// removeSeed removes the seed once another replica has its data.
func (p retirementPhases) removeSeed() {
	isNoSeed := func(r view.Replica) bool { return !r.IsSeed() }
	for _, r := range p.volume.NotRemoving() {
		if r.IsSeed() && slices.ContainsFunc(p.volume.Sources(), isNoSeed) {
			remove(r, "its data was copied")
		}
	}
}

// endReplacement keeps a replacement and the replica that it replaces until one of them is current, is available
// and may stay. It also gives up a replacement that has expired or is misdirected.
func (p retirementPhases) endReplacement(next view.Replica) {
	old, listed := next.Replaced()
	if !listed || old.Removing() {
		next.Status.Replaces = ""
		return
	}
	if next.IsSource() {
		dismiss(old, "replica "+next.Status.Name+" has replaced it")
		if old.Removing() {
			next.Status.Replaces = ""
		}
		return
	}
	if old.IsSource() && old.MayStay() {
		remove(next, "replica "+old.Status.Name+" stays")
		return
	}
	expired, recheck := next.Expired()
	p.requeue.at(recheck)
	switch {
	case expired:
		remove(next, "it was away for too long")
	case next.Misdirected():
		remove(next, "the destination has changed")
	}
}

// removeSurplus leaves as many replicas as the spec asks for, and the replicas to which those migrate.
func (p retirementPhases) removeSurplus() {
	const why = "enough other replicas are current"
	sources := p.volume.Sources()
	ranked := rank(sources)
	wanted := int(p.volume.Mirror.Spec.Replicas)
	if len(ranked) < wanted {
		return
	}
	kept, surplus := ranked[:wanted], ranked[wanted:]
	for _, r := range surplus {
		dismiss(r, why)
	}
	for _, r := range p.volume.NotRemoving() {
		if slices.Contains(sources, r) || r.IsCloneTarget() {
			continue
		}
		if old, listed := r.Replaced(); listed && slices.Contains(kept, old) {
			continue
		}
		remove(r, why)
	}
}

// rank returns the sources that count for spec.replicas, with one on the pod's node first and the misplaced ones last.
// A source does not count if it is temporary, or if its replacement is a source too.
func rank(sources []view.Replica) []view.Replica {
	var local, settled, misplaced []view.Replica
	for _, r := range sources {
		next, listed := r.Replacement()
		superseded := listed && next.IsSource()
		if superseded || r.Temporary() {
			continue
		}
		switch {
		case !r.MayStay():
			misplaced = append(misplaced, r)
		case r.Volume.Published() && r.Status.Node == r.Volume.Mirror.Status.Holder.NodeID:
			local = append(local, r)
		default:
			settled = append(settled, r)
		}
	}
	return slices.Concat(local, settled, misplaced)
}
