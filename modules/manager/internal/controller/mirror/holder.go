package mirror

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	// fencePatience is how long an agent that is alive gets to fence a holder, as long as one that is silent.
	fencePatience = v1alpha1.LeaseStaleSeconds * time.Second
	// lostPatience is what it gets on the holder's own node if that is unreachable. Only its kubelet may be dead.
	lostPatience = 2 * time.Second
	// The pause after a failed rebuild doubles from the first to the longest.
	firstPause   = 5 * time.Second
	longestPause = 2 * time.Minute
	// slotPause is how often a rebuild that waits for others asks again.
	slotPause = 5 * time.Second
)

// release ends a holder that is being released, once it is fenced on every current replica. A replica
// on which that cannot be done becomes stale, provided that another one stays.
func (p *plan) release() {
	if h := p.Status.Holder; h == nil || !h.Releasing {
		return
	}
	var unfenced []*v1alpha1.Replica
	for _, r := range p.Status.In(v1alpha1.ReplicaCurrent) {
		if f := p.facts[r.Name]; f.attachment != nil {
			patience := fencePatience
			if r.Node == p.lostHolder {
				patience = lostPatience
			}
			if !f.silent && (!v1alpha1.Deleting(f.attachment) || !p.passed(f.attachment.DeletionTimestamp.Add(patience))) {
				return
			}
			unfenced = append(unfenced, r)
		}
	}
	if len(unfenced) > 0 && !slices.ContainsFunc(p.sources(), func(r *v1alpha1.Replica) bool { return !slices.Contains(unfenced, r) }) {
		return
	}
	for _, r := range unfenced {
		r.Set(v1alpha1.ReplicaStale, "node "+p.Status.Holder.NodeID+" could not be fenced on it", p.now)
		r.Intact = !p.Status.Open && !r.Guest && !r.Leaving
	}
	p.SetHolder(nil, p.now)
}

// readmit makes the replicas current that only had to be fenced. If a pod starts before that, its node rebuilds them.
func (p *plan) readmit() {
	for _, r := range p.Status.In(v1alpha1.ReplicaStale) {
		if r.Intact && p.Status.Holder == nil && p.facts[r.Name].attachment == nil && p.unavailable(r) == "" {
			r.Set(v1alpha1.ReplicaCurrent, "", p.now)
		}
	}
}

// rebuildable are the stale replicas whose rebuild could begin.
func (p *plan) rebuildable() []*v1alpha1.Replica {
	return slices.DeleteFunc(p.Status.In(v1alpha1.ReplicaStale), func(r *v1alpha1.Replica) bool {
		// A copy of a stale replica is an earlier state of the volume. One of a replica that is half rebuilt is not.
		if p.unavailable(r) != "" || p.facts[r.Name].beingCopied || r.Intact {
			return true
		}
		return r.FailedRebuilds > 0 && !p.passed(r.Since.Add(min(firstPause<<min(r.FailedRebuilds-1, 8), longestPause)))
	})
}

// chooseRebuilder gives a volume that no pod uses a holder, for as long as there is something to rebuild or verify.
func (p *plan) chooseRebuilder() {
	if p.published() {
		return
	}
	sources := p.sources()
	var work []*v1alpha1.Replica
	if p.IsCarved() && len(sources) > 0 {
		work = slices.Concat(p.Status.In(v1alpha1.ReplicaSyncing), p.rebuildable())
		if len(work) > 0 || p.AwaitsVerification() {
			work = slices.Concat(sources, work)
		}
	}
	// The holder is one of the storage nodes, since those are known to be alive. It must reach the replicas.
	alive := slices.DeleteFunc(work, func(r *v1alpha1.Replica) bool { return p.facts[r.Name].silent })
	work = slices.DeleteFunc(slices.Clone(alive), func(r *v1alpha1.Replica) bool { return !p.reaches(r, alive) })
	p.isolated = len(alive) > 0 && len(work) == 0
	if h := p.Status.Holder; h != nil {
		if slices.ContainsFunc(work, func(r *v1alpha1.Replica) bool { return r.Node == h.NodeID }) {
			return
		}
		p.SetHolder(nil, p.now)
	}
	for _, r := range work {
		if h := p.rebuilder(r.Node); h != nil {
			p.SetHolder(h, p.now)
			return
		}
	}
	if len(work) > 0 {
		p.passed(p.now.Add(longestPause)) // a plugin may be installed meanwhile
	}
}

// attach gives the holder an attachment of each replica, and notes which were granted.
func (p *plan) attach() {
	h := p.Status.Holder
	if h == nil || h.Releasing {
		return
	}
	for _, r := range p.members() {
		a := p.facts[r.Name].attachment
		ours := a != nil && a.Spec.AttachmentID == r.AttachmentID
		if ours && (v1alpha1.Deleting(a) || a.Ended()) || !ours && r.Granted {
			// Somebody has ended it. Under the same ID its queued writes could land.
			if r.AttachmentID, r.Granted, ours = "", false, false; r.State == v1alpha1.ReplicaSyncing {
				r.Set(v1alpha1.ReplicaStale, "its attachment was deleted during its rebuild", p.now)
			}
		}
		if r.AttachmentID == "" && r.Node != "" {
			r.AttachmentID = p.newID()
		}
		r.Granted = r.Granted || ours && granted(a)
	}
}

// granted reports whether the target has admitted the host, on the terms that the attachment asks for.
func granted(a *v1alpha1.NVMeVolumeAttachment) bool {
	c := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAccessReady)
	return c != nil && a.Status.ObservedAttachmentID == a.Spec.AttachmentID &&
		(c.Status == metav1.ConditionTrue || c.Reason == v1alpha1.ReasonWriteCacheLost) &&
		(a.Spec.Authentication != v1alpha1.AuthenticationRequired || a.Status.TargetPublicKey != "")
}

// startRebuild asks the holder for one rebuild at a time.
func (p *plan) startRebuild() {
	h := p.Status.Holder
	if h == nil || h.Releasing || p.unopened() || len(p.Status.In(v1alpha1.ReplicaSyncing)) > 0 || len(p.sources()) == 0 {
		return
	}
	waiting, current := p.rebuildable(), len(p.sources())
	slices.SortStableFunc(waiting, func(a, b *v1alpha1.Replica) int { return int(a.FailedRebuilds - b.FailedRebuilds) })
	podsWait := h.Published && current < int(p.Spec.MinCurrentReplicas) // other rebuilds may keep their slots for hours
	for _, r := range waiting {
		switch q := (slotRequest{involved(p.VolumeMirror, r), current, current < int(p.Spec.Replicas)}); {
		case !r.Granted, r.Guest && p.guestYields():
		case podsWait || p.hasSlot(q):
			r.Set(v1alpha1.ReplicaSyncing, r.Message, p.now)
			return
		default:
			p.waits = &q
			p.passed(p.now.Add(slotPause))
		}
	}
}
