package view

import (
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	// FenceTimeout is how long an agent that is alive gets to fence a holder. It is the time after which an agent
	// without a heartbeat counts as silent.
	FenceTimeout = v1alpha1.LeaseStaleSeconds * time.Second
	// lostNodeFenceTimeout is how long the agent on the holder's own node gets if that node is unreachable.
	// The agent still gets some time, because only the node's kubelet may be dead.
	lostNodeFenceTimeout = 2 * time.Second

	// MinReplacementTimeout is the least time that a replacement gets on a node that is alive. Its successor may be
	// placed on the same node, whose agent would then fall further behind with each attempt.
	MinReplacementTimeout = 10 * time.Minute

	// FirstBackoff is the pause after the first failed rebuild. The pause doubles with each further failure.
	FirstBackoff = 5 * time.Second
	// MaxBackoff is the longest pause after a failed rebuild.
	MaxBackoff = 2 * time.Minute
)

// Away reports whether a placed replica of a created volume cannot be used. That includes a stale replica whose
// agent cannot end the old attachment, as when its drive hangs.
func (r Replica) Away() (away bool, recheck time.Time) {
	if r.Status.Node == "" || !r.Volume.Mirror.IsCarved() {
		return false, time.Time{}
	}
	if !r.Available() {
		return true, time.Time{}
	}
	if r.Status.State != v1alpha1.ReplicaStale {
		return false, time.Time{}
	}
	return fenceOverdue(r.Facts().Attachment, FenceTimeout, r.Volume.Now)
}

// Expired reports whether the replica has been away for too long.
func (r Replica) Expired() (expired bool, recheck time.Time) {
	since := r.Status.AwaySince
	if since == nil || r.Status.State == v1alpha1.ReplicaSyncing {
		return false, time.Time{}
	}
	f := r.Facts()
	timeout := time.Duration(r.Volume.Mirror.Spec.ReplaceAfterSeconds) * time.Second
	if r.Status.Replaces != "" && !f.Silent {
		return passed(since.Add(max(timeout, MinReplacementTimeout)), r.Volume.Now)
	}
	if f.Object != nil && f.Object.IsFailed() {
		return true, time.Time{}
	}
	return passed(since.Add(timeout), r.Volume.Now)
}

// FenceFailed reports whether a holder that is being released cannot be fenced on a replica that it has attached.
func (r Replica) FenceFailed() (failed bool, recheck time.Time) {
	f := r.Facts()
	if f.Silent {
		return true, time.Time{}
	}
	timeout := FenceTimeout
	if r.Status.Node == r.Volume.LostHolder {
		timeout = lostNodeFenceTimeout
	}
	return fenceOverdue(f.Attachment, timeout, r.Volume.Now)
}

// fenceOverdue reports whether the deletion of an attachment has lasted for the timeout. The attachment may be nil.
func fenceOverdue(a *v1alpha1.NVMeVolumeAttachment, timeout time.Duration, now time.Time) (overdue bool, recheck time.Time) {
	if a == nil || !v1alpha1.Deleting(a) {
		return false, time.Time{}
	}
	return passed(a.DeletionTimestamp.Add(timeout), now)
}

// backoffOver reports whether the pause after the last failed rebuild of a replica is over.
func backoffOver(r *v1alpha1.Replica, now time.Time) (over bool, recheck time.Time) {
	if r.FailedRebuilds <= 0 {
		return true, time.Time{}
	}
	doublings := min(r.FailedRebuilds-1, 8)
	pause := min(FirstBackoff<<doublings, MaxBackoff)
	return passed(r.Since.Add(pause), now)
}

// passed reports whether a deadline has come.
func passed(deadline, now time.Time) (over bool, recheck time.Time) {
	if now.Before(deadline) {
		return false, deadline
	}
	return true, time.Time{}
}

// Earliest returns the earlier of two recheck times. A zero time stands for never.
func Earliest(a, b time.Time) time.Time {
	if a.IsZero() {
		return b
	}
	if b.IsZero() || a.Before(b) {
		return a
	}
	return b
}
