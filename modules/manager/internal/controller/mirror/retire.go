package mirror

import (
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// retire removes the replicas that are not needed.
func (p *plan) retire() {
	for _, r := range p.members() {
		r.Leaving = false
	}
	p.retireGuest()
	p.retireOverconstrained()
	if p.retireSeed(); len(p.sources()) > 0 {
		p.endReplacements()
		p.removeSurplus()
	}
}

// endReplacements keeps a replica and its replacement until one of them is current, available and may stay.
func (p *plan) endReplacements() {
	for _, r := range p.members() {
		switch old, sources := p.Status.Replica(r.Replaces), p.sources(); {
		case old == nil || old.State == v1alpha1.ReplicaRemoving:
			r.Replaces = ""
		case slices.Contains(sources, r):
			if p.dismiss(old, "replica "+r.Name+" has replaced it"); old.State == v1alpha1.ReplicaRemoving {
				r.Replaces = ""
			}
		case slices.Contains(sources, old) && p.misplaced(old) == "":
			p.remove(r, "replica "+old.Name+" stays")
		case p.expired(r):
			p.remove(r, "it was away for too long")
		case p.misdirected(r):
			p.remove(r, "the destination has changed")
		}
	}
}

// removeSurplus leaves as many replicas as the spec asks for, and those to which they migrate.
func (p *plan) removeSurplus() {
	const why = "enough other replicas are current"
	sources := p.sources()
	var settled, misplaced []*v1alpha1.Replica
	for _, r := range sources {
		switch {
		case slices.Contains(sources, p.replacementOf(r)), p.temporary(r.Name):
		case p.misplaced(r) != "":
			misplaced = append(misplaced, r)
		default:
			settled = append(settled, r)
		}
	}
	best := slices.Concat(settled, misplaced)
	if len(best) < int(p.Spec.Replicas) {
		return
	}
	for _, r := range best[p.Spec.Replicas:] {
		p.dismiss(r, why)
	}
	for _, r := range p.members() {
		if !slices.Contains(sources, r) && !p.isGuest(r.Name) && !slices.Contains(best[:p.Spec.Replicas], p.Status.Replica(r.Replaces)) {
			p.remove(r, why)
		}
	}
}

// dismiss removes a replica that may be in use. Its holder is asked first, which then records it as stale: I/O
// would pause until the holder noticed a fence, and only the holder knows that the others still work.
func (p *plan) dismiss(r *v1alpha1.Replica, why string) {
	switch available := p.unavailable(r) == ""; {
	case available && (p.facts[r.Name].beingCopied || p.indispensable(r)):
	case available && r.State == v1alpha1.ReplicaCurrent && p.published() && p.Status.Open:
		r.Leaving = true
	default:
		p.remove(r, why)
	}
}
