package mirror

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// resize raises status.size when every current replica has the wanted size, and reads the attributes back.
func (p *plan) resize() {
	needed := p.Status.In(v1alpha1.ReplicaCurrent)
	if !v1alpha1.MayHoldData(p.VolumeMirror) {
		if needed = p.members(); p.missing() > 0 || p.awaitsGuest() {
			return
		}
	}
	size := p.GetSize()
	if p.filling() {
		size = p.Spec.Seed.Size
	}
	has := func(r *v1alpha1.Replica) bool {
		return p.unavailable(r) == "" && p.facts[r.Name].volume.GetActualSize() >= size
	}
	grows := size > p.Status.Size && slices.ContainsFunc(needed, has)
	for _, r := range needed {
		switch {
		case !grows || has(r):
		case p.IsCarved() && !p.published() && p.unavailable(r) != "":
			// Under a pod it is the holder that gives a replica up.
			r.Set(v1alpha1.ReplicaStale, "it was away when the volume was expanded", p.now)
		default:
			grows = false
		}
	}
	if grows {
		p.Status.Size = size
	}
	var actual []v1alpha1.Attributes
	for _, r := range p.sources() {
		actual = append(actual, p.facts[r.Name].volume.GetActualAttributes())
	}
	if actual = slices.Compact(actual); len(actual) == 1 {
		p.Status.Compression, p.Status.RateLimits = actual[0].Compression, actual[0].RateLimits
	}
}

// recoverSize raises status.size to that of the current replicas, if the objects may be older than an expansion.
// Otherwise a replica is only larger because an expansion was withdrawn that another one had no capacity for.
func (p *plan) recoverSize() {
	var sizes []int64
	exported := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionExported)
	justChosen := !p.IsCarved() || exported != nil && exported.Reason == v1alpha1.ReasonNoCurrentReplica
	for _, r := range p.Status.In(v1alpha1.ReplicaCurrent) {
		v := p.facts[r.Name].volume
		if outdated := v != nil && (v.GetActualSize() > v.GetSize() || v1alpha1.Restored(v) && justChosen); !outdated {
			return
		}
		sizes = append(sizes, v.GetActualSize())
	}
	if len(sizes) > 0 && v1alpha1.MayHoldData(p.VolumeMirror) {
		p.Status.Size = max(p.Status.Size, slices.Min(sizes))
	}
}
