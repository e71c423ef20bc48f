package plan

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// resize raises status.size when every current replica has the wanted size, and reads the attributes back.
// A volume that is being created waits for all of its replicas, whatever their state.
func resize(v *view.Volume) {
	needed := v.In(v1alpha1.ReplicaCurrent)
	if v.Creating() {
		if v.Missing() > 0 || v.AwaitsCopy() {
			return
		}
		needed = v.NotRemoving()
	}
	raiseSize(v, needed)
	recordAttributes(v)
}

// raiseSize raises status.size once the needed replicas have the wanted size. While no pod uses the volume, a replica
// that is unavailable becomes stale instead of delaying that.
func raiseSize(v *view.Volume, needed []view.Replica) {
	size := v.Mirror.GetSize()
	if _, filling := v.Filling(); filling {
		size = v.Mirror.Spec.Seed.Size
	}
	hasSize := func(r view.Replica) bool { return r.Available() && r.Facts().Object.GetActualSize() >= size }
	if size <= v.Mirror.Status.Size || !slices.ContainsFunc(needed, hasSize) {
		return
	}
	// Under a pod it is the holder that gives a replica up.
	mayGiveUp := v.Mirror.IsCarved() && !v.Published()
	behind := slices.DeleteFunc(slices.Clone(needed), hasSize)
	delays := func(r view.Replica) bool { return r.Available() || !mayGiveUp }
	if slices.ContainsFunc(behind, delays) {
		return
	}
	for _, r := range behind {
		setState(r, v1alpha1.ReplicaStale, "it was away when the volume was expanded")
	}
	v.Mirror.Status.Size = size
}

// recordAttributes records the attributes of the sources, if all of them have the same.
func recordAttributes(v *view.Volume) {
	var actual []v1alpha1.Attributes
	for _, r := range v.Sources() {
		actual = append(actual, r.Facts().Object.GetActualAttributes())
	}
	distinct := slices.Compact(actual)
	if len(distinct) != 1 {
		return
	}
	v.Mirror.Status.Compression = distinct[0].Compression
	v.Mirror.Status.RateLimits = distinct[0].RateLimits
}

// recoverSize raises status.size to the size of the current replicas, if the objects may be older than an expansion.
// Otherwise a replica is only larger because an expansion was withdrawn that another replica had no capacity for.
func recoverSize(v *view.Volume) {
	if v.Creating() {
		return
	}
	var sizes []int64
	for _, r := range v.In(v1alpha1.ReplicaCurrent) {
		object := r.Facts().Object
		if object == nil || !mayPredateExpansion(object, v.Mirror) {
			return
		}
		sizes = append(sizes, object.GetActualSize())
	}
	if len(sizes) > 0 {
		v.Mirror.Status.Size = max(v.Mirror.Status.Size, slices.Min(sizes))
	}
}

// mayPredateExpansion reports whether the object of a current replica may be older than the last expansion.
func mayPredateExpansion(object v1alpha1.Slice, m *v1alpha1.VolumeMirror) bool {
	if object.GetActualSize() > object.GetSize() {
		return true
	}
	exported := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionExported)
	wasLost := exported != nil && exported.Reason == v1alpha1.ReasonNoCurrentReplica
	justChosen := wasLost || !m.IsCarved()
	return justChosen && v1alpha1.Restored(object)
}
