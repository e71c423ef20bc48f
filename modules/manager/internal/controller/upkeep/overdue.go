package upkeep

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// ReasonVerificationOverdue is the reason of an event on the claim.
const ReasonVerificationOverdue = "VerificationOverdue"

const (
	// leastOverdue keeps a schedule that is more frequent than its work from causing warnings.
	leastOverdue = 24 * time.Hour
	// warningPause is how often the event is repeated. The API server keeps an event for an hour.
	warningPause = time.Hour
)

// overdue reports whether a verification is still unfinished when the schedule asks for the next one.
func overdue(s Schedule, j job, now time.Time) bool {
	m := j.volume.(*v1alpha1.VolumeMirror)
	if m.Spec.Replicas < 2 || v1alpha1.Deleting(m) {
		return false
	}
	return now.After(latest(s.times.Next(j.due), j.due.Add(leastOverdue)))
}

// reportOverdue warns on the claims of the volumes whose verification is overdue.
func (r *Reconciler) reportOverdue(ctx context.Context, verifications []job, now time.Time) (failures error) {
	warned := map[types.UID]time.Time{}
	for _, j := range verifications {
		if !overdue(r.Verify, j, now) {
			continue
		}
		uid := j.volume.GetUID()
		warned[uid] = r.warned[uid]
		if now.Sub(warned[uid]) < warningPause {
			continue
		}
		claims, err := r.Bindings.Claims(ctx, j.volume)
		failures = errors.Join(failures, err)
		for _, claim := range claims {
			r.Recorder.Eventf(claim, nil, corev1.EventTypeWarning, ReasonVerificationOverdue, "Verify", "%s", describeOverdue(j))
			warned[uid] = now
		}
	}
	r.warned = warned
	return failures
}

func describeOverdue(j job) string {
	m := j.volume.(*v1alpha1.VolumeMirror)
	why := "it waits for rebuilds, clones or other comparisons on its nodes"
	switch {
	case j.running:
		why = "it is running"
	case !j.fit:
		why = "it waits until all replicas are current"
	}
	if p := m.Status.VerificationProgress; p != nil && m.Status.Size > 0 {
		why = fmt.Sprintf("%d%% is done, and %s", 100*p.Offset/m.Status.Size, why)
	}
	return fmt.Sprintf("The comparison of the replicas was due at %s; %s", j.due.UTC().Format(time.RFC3339), why)
}
