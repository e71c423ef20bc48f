package policy

import (
	"cmp"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// MarkVerified answers the object's request with what a comparison of the members has found, or with its failure.
// The alarm of an earlier comparison stays unless this one has covered the same replicas.
func MarkVerified(o *v1alpha1.VolumeMirror, s *record.State, found v1alpha1.Verification, failure error, now time.Time) {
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
	} else if found.DiscardedBytes == 0 && s.Complete {
		o.Status.NoDiscards = true
	}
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
