package plan

import (
	"slices"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// holderCheckInterval is how often the holder's Node is read while the second node cannot reach the relay.
const holderCheckInterval = 2 * time.Second

// secondNodePhases hand a volume over to its second node, and end that node. distort-csi adds it.
type secondNodePhases struct {
	volume  *view.Volume
	requeue *requeueTime
}

// relieveHolder begins the release of a holder that cannot serve the second node. It does not wait for Kubernetes to detach
// the volume, which takes seconds after a pod has ended and minutes after a node has died.
func (p secondNodePhases) relieveHolder() {
	v := p.volume
	status := &v.Mirror.Status
	if !v.Published() || status.Holder.Releasing || !status.SecondNode.Stays() || status.RelayRequest == nil {
		return
	}
	// A node that Kubernetes cannot reach may be well, and so may its pods. So the second node must have lost it too.
	relayLost := status.RelayRequest.Lost || !status.Open
	if status.Unstaged || relayLost && v.LostHolder != "" {
		status.Holder.Releasing, status.Holder.Yields = true, true
		v.Mirror.SetHolder(status.Holder, v.Now)
	} else if relayLost {
		p.requeue.at(v.Now.Add(holderCheckInterval))
	}
}

// succeed fills the place of a holder that has just been fenced.
func (p secondNodePhases) succeed(former *v1alpha1.MirrorHolder) {
	v := p.volume
	status := &v.Mirror.Status
	var next *v1alpha1.MirrorHolder
	if former.Yields {
		former.Releasing, former.Yields = false, false
		next = former
	}
	if status.SecondNode.Stays() {
		next, status.SecondNode = status.SecondNode, next
		status.RelayRequest = nil
	}
	if next == nil {
		return
	}
	v.Mirror.SetHolder(next, v.Now)
	status.LastStageFailure, status.LastStageWarning = nil, nil
	p.keepDirectAttachment()
}

// keepDirectAttachment is for a new holder that may still use the origin as it did before the volume got its mirror.
func (p secondNodePhases) keepDirectAttachment() {
	v := p.volume
	v.ChooseOriginAttachment()
	origin, listed := v.Replica(v.Mirror.Name)
	if !listed || !origin.Current() || !origin.Facts().HasLiveAttachment() {
		return
	}
	if id := origin.Facts().Attachment.Spec.AttachmentID; id == v.Mirror.Status.Holder.ID {
		origin.Status.AttachmentID, origin.Status.Granted = id, true
	}
}

// release ends a second node that is being released, once it has no way to the volume.
func (p secondNodePhases) release() {
	status := &p.volume.Mirror.Status
	second := status.SecondNode
	if second == nil || !second.Releasing || status.Relay != nil {
		return
	}
	isItsOwn := func(a *v1alpha1.NVMeVolumeAttachment) bool { return a.Spec.NodeID == second.NodeID }
	if !slices.ContainsFunc(p.volume.Origin().Others, isItsOwn) {
		status.SecondNode, status.RelayRequest = nil, nil
	}
}
