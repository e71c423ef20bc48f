package policy

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// unfinished is the error of a result that only raises the alarm of a comparison which has not ended.
const unfinished = "the comparison has not ended yet"

// AwaitsRebuild reports whether a comparison should wait, because it would leave out a replica that is about to be rebuilt.
func AwaitsRebuild(o *v1alpha1.VolumeMirror) bool {
	aboutToBeRebuilt := func(r v1alpha1.Replica) bool { return isMissing(r) && r.AwaySince == nil && !r.Intact }
	return !o.Status.NeedsRestart && slices.ContainsFunc(o.Status.Replicas, aboutToBeRebuilt)
}

// ProgressOf returns the progress that the requested comparison of the members can go on from. It is zero if there is none.
func ProgressOf(o *v1alpha1.VolumeMirror, s *record.State) v1alpha1.VerificationProgress {
	p := o.Status.VerificationProgress
	if p == nil || p.Found.Request != o.Spec.Verify || p.Offset%record.ChunkSize != 0 {
		return v1alpha1.VerificationProgress{}
	}
	if !slices.Equal(p.Found.Replicas, sortedNames(s.Members)) {
		return v1alpha1.VerificationProgress{}
	}
	return *p.DeepCopy()
}

// MarkProgress notes in the object how far the requested comparison of the members has got.
func MarkProgress(o *v1alpha1.VolumeMirror, s *record.State, p v1alpha1.VerificationProgress, now time.Time) {
	p.Found.Request = o.Spec.Verify
	p.Found.Time = metav1.NewTime(now)
	p.Found.Replicas = sortedNames(s.Members)
	o.Status.VerificationProgress = p.DeepCopy()
	raiseAlarm(&o.Status, *p.Found.DeepCopy())
}

// raiseAlarm makes the differences that an unfinished comparison has found the volume's result, so that no rebuild or
// migration overwrites the right data meanwhile. The request stays unanswered, and the alarm of an earlier comparison stays.
func raiseAlarm(status *v1alpha1.VolumeMirrorStatus, found v1alpha1.Verification) {
	last := cmp.Or(status.Verification, &v1alpha1.Verification{})
	hasEarlierAlarm := last.DifferentBytes > 0 && last.Error != unfinished
	if hasEarlierAlarm || found.DifferentBytes <= last.DifferentBytes {
		return
	}
	found.Request = last.Request
	found.Error = unfinished
	status.Verification = &found
}

// sortedNames does not depend on the holder, as the order of the members does.
func sortedNames(members []record.Leg) []string {
	return slices.Sorted(slices.Values(record.Names(members)))
}

// Comparison is how a comparison of the members has ended.
type Comparison struct {
	Found v1alpha1.Verification
	// Resumed is true if an earlier attempt has compared a part of the volume.
	Resumed bool
	Failure error
}

// MarkVerified answers the object's request. The alarm of an earlier comparison stays unless this one has covered the same replicas.
func MarkVerified(o *v1alpha1.VolumeMirror, s *record.State, c Comparison, now time.Time) {
	found, failure := c.Found, c.Failure
	last := cmp.Or(o.Status.Verification, &v1alpha1.Verification{})
	found.Replicas = record.Names(s.Members)
	if failure == nil {
		failure = checkCoversAlarm(o, last, s.Members)
	}
	if failure != nil {
		if last.DifferentBytes > 0 {
			found = *last
		}
		found.Error = Clip(failure.Error())
	} else if found.DiscardedBytes == 0 && s.Complete && !c.Resumed { // the pods of another holder may have discarded since
		o.Status.NoDiscards = true
	}
	o.Status.VerificationProgress = nil
	found.Request = o.Spec.Verify
	found.Time = metav1.NewTime(now)
	o.Status.Verification = &found
}

// checkCoversAlarm returns an error if a replica was left out that the last comparison has found in a difference.
func checkCoversAlarm(o *v1alpha1.VolumeMirror, last *v1alpha1.Verification, compared []record.Leg) error {
	if last.DifferentBytes == 0 {
		return nil
	}
	for _, name := range last.Replicas {
		if o.Status.Replica(name) != nil && !record.Has(compared, name) {
			return fmt.Errorf("replica %s is not current, and it may be the one that has differed", name)
		}
	}
	return nil
}

// Clip shortens a text to the length that the result of a verification may have.
func Clip(text string) string {
	runes := []rune(text)
	return string(runes[:min(len(runes), v1alpha1.MaxReplicaMessage)])
}
