package plan

import (
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// originPhases make a volume that was created without a mirror the first replica of one; see view/origin.go.
type originPhases struct {
	volume    *view.Volume
	requeue   *requeueTime
	rebuilder func(node string) (*v1alpha1.MirrorHolder, bool)
}

// takeOver lists the origin as the first replica. If it cannot do that yet, it reports false and says why.
func (p originPhases) takeOver() (obstacle string, listed bool) {
	v := p.volume
	if why, blocked := v.OriginBlocked(); blocked {
		return why, false
	}
	// From now on only nodes that can mirror may use the volume.
	origin := v.Origin()
	node := origin.Object.GetTargetNode()
	if origin.Attachment != nil {
		node = origin.Attachment.Spec.NodeID
	}
	nodes := []string{node}
	for _, other := range origin.Others {
		nodes = append(nodes, other.Spec.NodeID)
	}
	for _, node := range nodes {
		if _, able := p.rebuilder(node); !able {
			p.requeue.at(v.Now.Add(pluginRetryInterval))
			return "node " + node + " cannot mirror: it needs a CSI plugin of this version, and the kernel modules that kubectl distort preflight names", false
		}
	}
	add(v, v1alpha1.Replica{Name: v.Mirror.Name}, v1alpha1.ReplicaCurrent, "")
	v.Mirror.Status.Size = origin.Object.GetActualSize()
	return "", true
}

// follow takes over what distort-csi has done to the origin before it knew of the mirror.
func (p originPhases) follow() {
	v := p.volume
	origin, listed := v.Replica(v.Mirror.Name)
	if !listed || !origin.Current() {
		return
	}
	f := origin.Facts()
	if f.Object == nil {
		return
	}
	status := &v.Mirror.Status
	if len(status.Replicas) == 1 {
		status.Size = max(status.Size, f.Object.GetActualSize())
	}
	takeFormat(status, f.Object.GetFilesystemStatus())
	if attachedDirectly(f) {
		takeFormat(status, f.Attachment.Status.Filesystem)
	}

	inUse := attachedDirectly(f) && f.HasLiveAttachment()
	switch {
	case inUse && !v.Published():
		adoptDirectAttachment(origin)
	case v.Published() && directHolderDetached(origin):
		status.Holder.Releasing = true
		v.Mirror.SetHolder(status.Holder, v.Now)
	}
	adoptOthers(origin)
}

// adoptOthers makes the node of a further direct attachment the second node. Package objects ends one for which that place is taken.
func adoptOthers(origin view.Replica) {
	v := origin.Volume
	for _, a := range origin.Facts().Others {
		if v1alpha1.Deleting(a) || v1alpha1.Predates(a, origin.Facts().Object) {
			continue
		}
		if v.Published() && v.Mirror.Status.SecondNode == nil && a.Spec.NodeID != v.Mirror.Status.Holder.NodeID {
			v.Mirror.Status.SecondNode = userOf(a)
		}
		leaveBehind(origin)
	}
}

func userOf(a *v1alpha1.NVMeVolumeAttachment) *v1alpha1.MirrorHolder {
	return &v1alpha1.MirrorHolder{
		NodeID:         a.Spec.NodeID,
		ID:             a.Spec.AttachmentID,
		Published:      true,
		Authentication: a.Spec.Authentication,
		HostPublicKey:  a.HostPublicKey(),
	}
}

// attachedDirectly reports whether the origin has an attachment that distort-csi has created without the mirror.
func attachedDirectly(origin view.Facts) bool {
	a := origin.Attachment
	if a == nil {
		return false
	}
	return !view.IsOwned(a) && !v1alpha1.Predates(a, origin.Object)
}

// adoptDirectAttachment makes the node of the origin's direct attachment the holder. That node writes to no other replica.
func adoptDirectAttachment(origin view.Replica) {
	v := origin.Volume
	a := origin.Facts().Attachment
	v.Mirror.SetHolder(userOf(a), v.Now)
	v.Mirror.Status.Open = false
	origin.Status.AttachmentID = a.Spec.AttachmentID
	origin.Status.Granted = true
	leaveBehind(origin)
}

// leaveBehind makes the other replicas stale, because a node may have written to the origin alone.
func leaveBehind(origin view.Replica) {
	for _, other := range origin.Volume.NotRemoving() {
		hadAllWrites := other.Current() || other.Status.Intact
		if other != origin && hadAllWrites {
			setState(other, v1alpha1.ReplicaStale, "a node was given the first replica alone")
		}
	}
}

// directHolderDetached reports whether the holder was adopted from a direct attachment that has ended since, while the
// origin is still the only current replica. The volume must have a holder.
func directHolderDetached(origin view.Replica) bool {
	v := origin.Volume
	holder := v.Mirror.Status.Holder
	if origin.Status.AttachmentID != holder.ID || len(v.In(v1alpha1.ReplicaCurrent)) != 1 {
		return false
	}
	f := origin.Facts()
	if !attachedDirectly(f) || !f.HasLiveAttachment() {
		return true
	}
	return f.Attachment.Spec.AttachmentID != holder.ID
}
