package plan

import (
	"maps"
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// These phases take a clone through the steps that view/clone.go describes.

// admitCloneTarget is step 1: the source lists the first replica of a clone. It does so for one clone at a time.
func admitCloneTarget(source *view.Volume) {
	if len(source.Sources()) == 0 || source.TakingOver() {
		return
	}
	if slices.ContainsFunc(source.Replicas(), view.Replica.IsCloneTarget) {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(source.Facts)) {
		f := source.Facts[name]
		if !f.NeedsCopy() || !f.Object.IsCarved() {
			continue
		}
		target := v1alpha1.Replica{Name: name, Guest: true, UID: v1alpha1.OriginalUID(f.Object), Node: f.Object.GetTargetNode()}
		add(source, target, v1alpha1.ReplicaStale, "it belongs to a new clone")
		return
	}
}

// followSource gives a clone its first replica. It is also step 2: it records that replica as current once the source has.
func followSource(clone *view.Volume) {
	source := clone.Source
	if source == nil {
		return
	}
	status := &clone.Mirror.Status
	name := view.CloneTargetName(clone.Mirror)
	if len(status.Replicas) == 0 && source.Mirror.IsCarved() {
		status.NetworkDomain = source.Mirror.Status.NetworkDomain
		add(clone, v1alpha1.Replica{Name: name}, v1alpha1.ReplicaStale, messageNew)
		return
	}
	if clone.Facts[name].RolledBack() {
		// etcd was restored, and pods may have used the clone.
		status.Size = clone.Mirror.GetSize()
		return
	}
	if source.Formatting() {
		return
	}
	if target, listed := clone.Replica(name); listed && justCopied(target) {
		setState(target, v1alpha1.ReplicaCurrent, "")
		takeFormat(status, source.Mirror.Status.Filesystem)
	}
}

// justCopied reports whether the source has recorded a clone's replica as current, and the clone has not.
func justCopied(target view.Replica) bool {
	atSource, listed := target.Volume.AtSource(target.Status.Name)
	if !listed || atSource.Status.UID != target.Status.UID {
		return false
	}
	return atSource.Current() && target.Status.State == v1alpha1.ReplicaStale
}

// retireCloneTarget is step 3: the source gives up a clone target that was copied. It also ends the copy for a clone that was deleted.
func retireCloneTarget(source *view.Volume) {
	isOwn := func(r view.Replica) bool { return !r.IsCloneTarget() }
	hasOwnSource := slices.ContainsFunc(source.Sources(), isOwn)
	for _, r := range source.NotRemoving() {
		// The field is set each time, because a holder of version 0.1.0 drops it.
		r.Status.Guest = r.IsCloneTarget()
		if !r.IsCloneTarget() || r.Facts().NeedsCopy() {
			continue
		}
		if hasOwnSource || !r.Current() {
			dismiss(r, "it belongs to a clone")
		}
	}
}
