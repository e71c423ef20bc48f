package view

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// A volume without snapshots is cloned by its own mirror. The first replica of the clone joins the source's mirror as
// a clone target, which the API calls a guest:
//
//  1. The source lists the clone target as stale, and its holder rebuilds it like any replica.
//  2. The clone records the clone target as current, once the source has.
//  3. The source removes the clone target from its list, without deleting it. The target keeps the data of that moment.
//  4. The clone gets its size, and can be used.
//
// While the source lists the clone target, the clone neither attaches nor deletes it, because it may be the source's
// last current replica.

// CloneTargetName returns the name of the first replica of such a clone.
func CloneTargetName(clone *v1alpha1.VolumeMirror) string {
	return identity.ReplicaName(clone.Name, "guest-"+clone.VolumeHandle().UID)
}

// CopiedByMirror reports whether a volume is such a clone.
func CopiedByMirror(volume v1alpha1.Slice) bool {
	m := model.Of(volume).Mirror
	if m == nil || m.Spec.Seed == nil {
		return false
	}
	return m.Spec.Seed.Volume != ""
}

// AwaitedSource returns the handle of the source's mirror, for a clone that has not reached step 4.
func AwaitedSource(clone *v1alpha1.VolumeMirror) (source handle.Handle, awaited bool) {
	if clone.Spec.Seed == nil || v1alpha1.MayHoldData(clone) {
		return handle.Handle{}, false
	}
	source, err := handle.Parse(clone.Spec.Seed.Volume)
	return source, err == nil
}

// CloneFailure reports whether the copy of a clone was given up for good, and why.
func CloneFailure(clone *v1alpha1.VolumeMirror) (why string, failed bool) {
	exported := meta.FindStatusCondition(clone.Status.Conditions, v1alpha1.ConditionExported)
	if exported == nil || exported.Status != metav1.ConditionFalse {
		return "", false
	}
	if exported.Reason != v1alpha1.ReasonSourceGone || exported.Message == "" {
		return "", false
	}
	return exported.Message, true
}

// AwaitsCopy reports whether the volume is a clone that is not ready for step 4.
func (v *Volume) AwaitsCopy() bool {
	if _, awaited := AwaitedSource(v.Mirror); !awaited {
		return false
	}
	_, listedBySource := v.AtSource(CloneTargetName(v.Mirror))
	return listedBySource || len(v.In(v1alpha1.ReplicaCurrent)) == 0
}

// AtSource returns a replica of a clone as the clone's source lists it.
func (v *Volume) AtSource(name string) (r Replica, listed bool) {
	if v.Source == nil {
		return Replica{}, false
	}
	return v.Source.Replica(name)
}

// IsCloneTarget reports whether the replica belongs to a clone of the volume that lists it.
func (r Replica) IsCloneTarget() bool {
	return r.Facts().Clone != nil
}

// NeedsCopy reports whether the facts are those of a clone target whose clone still waits for step 2.
func (f Facts) NeedsCopy() bool {
	if f.Clone == nil || v1alpha1.Deleting(f.Clone) {
		return false
	}
	if _, failed := CloneFailure(f.Clone); failed {
		return false
	}
	if !f.HasLiveObject() || f.RolledBack() {
		return false
	}
	atClone := f.Clone.Status.Replica(CloneTargetName(f.Clone))
	return atClone != nil && atClone.State == v1alpha1.ReplicaStale
}

// CloneTargetYields reports whether the copy to a clone target must pause for the volume's own replicas. A clone target
// may share a drive with one of them, so it must not make up for a replica that writes wait for.
func (v *Volume) CloneTargetYields() (yields bool, recheck time.Time) {
	if len(v.In(v1alpha1.ReplicaCurrent)) < int(v.Mirror.Spec.MinCurrentReplicas) {
		return true, time.Time{}
	}
	rebuildable, recheck := v.Rebuildable()
	isOwnAndGranted := func(r Replica) bool { return !r.Status.Guest && r.Status.Granted }
	return slices.ContainsFunc(rebuildable, isOwnAndGranted), recheck
}

// Formatting reports whether the holder may be creating the filesystem, of which a clone must not get half.
func (v *Volume) Formatting() bool {
	if !v.Published() || v.Mirror.GetFilesystem() == "" {
		return false
	}
	return !Formatted(v.Mirror.Status.Filesystem)
}

// Formatted reports whether a format record, which may be nil, is that of a finished format.
func Formatted(record *v1alpha1.FilesystemStatus) bool {
	return record != nil && record.FormattedAt != nil
}
