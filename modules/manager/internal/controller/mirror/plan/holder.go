package plan

import (
	"slices"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// pluginRetryInterval is how often nodes that cannot mirror are checked again, since a plugin may be installed meanwhile.
const pluginRetryInterval = 2 * time.Minute

// holderPhases end and choose the holder, and give it its attachments.
type holderPhases struct {
	volume    *view.Volume
	requeue   *requeueTime
	newID     func() string
	rebuilder func(node string) (*v1alpha1.MirrorHolder, bool)
}

// release ends a holder that is being released, once it is fenced on every current replica. A replica
// on which it cannot be fenced becomes stale, provided that another replica stays current.
func (p holderPhases) release() (former *v1alpha1.MirrorHolder) {
	v := p.volume
	holder := v.Mirror.Status.Holder
	if holder == nil || !holder.Releasing {
		return nil
	}
	isFenced := func(r view.Replica) bool { return r.Facts().Attachment == nil }
	unfenced := slices.DeleteFunc(v.In(v1alpha1.ReplicaCurrent), isFenced)
	for _, r := range unfenced {
		failed, recheck := r.FenceFailed()
		p.requeue.at(recheck)
		if !failed {
			return nil
		}
	}
	if len(unfenced) > 0 && !slices.ContainsFunc(v.Sources(), isFenced) {
		return nil
	}
	for _, r := range unfenced {
		setState(r, v1alpha1.ReplicaStale, "node "+holder.NodeID+" could not be fenced on it")
		stays := !r.Status.Guest && !r.Status.Leaving
		r.Status.Intact = stays && !v.Mirror.Status.Open
	}
	v.Mirror.SetHolder(nil, v.Now)
	return holder
}

// readmit makes the replicas current that only had to be fenced. If a pod starts before that, its node rebuilds them.
func (p holderPhases) readmit() {
	if p.volume.Mirror.Status.Holder != nil {
		return
	}
	for _, r := range p.volume.In(v1alpha1.ReplicaStale) {
		if !r.Status.Intact {
			continue
		}
		if r.Facts().Attachment == nil && r.Available() {
			setState(r, v1alpha1.ReplicaCurrent, "")
		}
	}
}

// chooseRebuilder gives a volume that no pod uses a holder, for as long as there is something to rebuild or verify.
// It reports whether the volume needs such a holder, but none of its storage nodes reaches the others.
func (p holderPhases) chooseRebuilder() (isolated bool) {
	if p.volume.Published() {
		return false
	}
	candidates, recheck := p.volume.Rebuilders()
	p.requeue.at(recheck)
	p.holdByOneOf(candidates.Nodes)
	return candidates.Isolated
}

// holdByOneOf keeps the holder if it is one of the nodes. Otherwise the first node that can be the holder takes its
// place, and the volume has no holder if none can.
func (p holderPhases) holdByOneOf(candidates []string) {
	v := p.volume
	if holder := v.Mirror.Status.Holder; holder != nil {
		if slices.Contains(candidates, holder.NodeID) {
			return
		}
		v.Mirror.SetHolder(nil, v.Now)
	}
	for _, node := range candidates {
		if holder, able := p.rebuilder(node); able {
			v.Mirror.SetHolder(holder, v.Now)
			return
		}
	}
	if len(candidates) > 0 {
		p.requeue.at(v.Now.Add(pluginRetryInterval))
	}
}

// attach chooses an attachment ID for each placed replica that has none, such as one that has just become stale. Package
// objects creates the attachments. attach also records which attachments were granted, and drops those that have ended.
func (p holderPhases) attach() {
	holder := p.volume.Mirror.Status.Holder
	if holder == nil || holder.Releasing {
		return
	}
	for _, r := range p.volume.NotRemoving() {
		switch {
		case attachmentEnded(r):
			dropAttachment(r)
		case hasWantedAttachment(r) && r.Facts().Granted():
			r.Status.Granted = true
		}
		if r.Status.AttachmentID == "" && r.Status.Node != "" {
			r.Status.AttachmentID = p.newID()
		}
	}
}

// hasWantedAttachment reports whether the attachment that the status asks for exists.
func hasWantedAttachment(r view.Replica) bool {
	a := r.Facts().Attachment
	return a != nil && a.Spec.AttachmentID == r.Status.AttachmentID
}

// attachmentEnded reports whether somebody has ended the attachment that the status asks for.
func attachmentEnded(r view.Replica) bool {
	if !hasWantedAttachment(r) {
		return r.Status.Granted
	}
	a := r.Facts().Attachment
	return v1alpha1.Deleting(a) || a.Ended()
}

// dropAttachment gives up the ID of an attachment that has ended. Under the same ID its queued writes could land.
func dropAttachment(r view.Replica) {
	r.Status.AttachmentID = ""
	r.Status.Granted = false
	if r.Status.State == v1alpha1.ReplicaSyncing {
		setState(r, v1alpha1.ReplicaStale, "its attachment was deleted during its rebuild")
	}
}
