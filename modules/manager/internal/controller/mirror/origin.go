package mirror

import (
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// A volume that was created without a mirror gets one in three steps: the status lists it as the only replica, the
// mirror gets its handle, and the volume is annotated as a replica. No other replica is added before that, so a
// program or a backup that takes the volume for one of its own still has all its data.

// takeOver lists the origin as the first replica, or says why it cannot yet.
func (p *plan) takeOver() (obstacle string) {
	f := p.facts[p.Name]
	switch v := f.volume; {
	case v1alpha1.Deleting(p), v == nil, v1alpha1.Deleting(v):
		return "the volume is gone"
	case isOwned(v):
		return "the volume is a replica of an earlier VolumeMirror, and may be stale"
	case v1alpha1.Immovable(v) != "":
		return v1alpha1.Immovable(v)
	case !v.IsCarved():
		return "the volume is not created yet"
	case f.attachment != nil && (v1alpha1.Deleting(f.attachment) || !granted(f.attachment)):
		return "the volume is being attached or detached"
	}
	// From now on only nodes that can mirror may use it.
	node := f.volume.GetTargetNode()
	if f.attachment != nil {
		node = f.attachment.Spec.NodeID
	}
	if p.rebuilder(node) == nil {
		p.passed(p.now.Add(longestPause))
		return "node " + node + " cannot mirror: it needs a CSI plugin of this version, and the kernel modules that kubectl distort preflight names"
	}
	p.add(v1alpha1.Replica{Name: p.Name}, v1alpha1.ReplicaCurrent, "")
	p.Status.Size = f.volume.GetActualSize()
	return ""
}

// isOwned reports whether an object is annotated as a part of a mirror.
func isOwned(o client.Object) bool {
	_, owned := v1alpha1.ReplicaOf(o)
	return owned
}

// takingOver reports whether the origin is not annotated yet.
func (p *plan) takingOver() bool {
	v := p.facts[p.Name].volume
	return v != nil && !isOwned(v) && !v1alpha1.Deleting(v)
}

// superfluous reports whether the origin was deleted before the mirror had anything else.
func (p *plan) superfluous() bool {
	v := p.facts[p.Name].volume
	if v == nil {
		return p.AwaitsOrigin()
	}
	return v1alpha1.Deleting(v) && (p.AwaitsOrigin() || len(p.Status.Replicas) == 1 && p.Status.Replica(p.Name) != nil)
}

// followOrigin takes over what distort-csi has done to the origin before it knew of the mirror.
func (p *plan) followOrigin() {
	r, f := p.Status.Replica(p.Name), p.facts[p.Name]
	if r == nil || r.State != v1alpha1.ReplicaCurrent || f.volume == nil {
		return
	}
	if len(p.Status.Replicas) == 1 {
		p.Status.Size = max(p.Status.Size, f.volume.GetActualSize())
	}
	p.takeFormat(f.volume.GetFilesystemStatus())
	a := f.attachment
	direct := a != nil && !isOwned(a) && !v1alpha1.Predates(a, f.volume)
	if direct {
		p.takeFormat(a.Status.Filesystem)
	}
	switch h, lives := p.Status.Holder, direct && !v1alpha1.Deleting(a); {
	case lives && !p.published():
		p.SetHolder(&v1alpha1.MirrorHolder{
			NodeID: a.Spec.NodeID, ID: a.Spec.AttachmentID, Published: true, Authentication: a.Spec.Authentication, HostPublicKey: a.HostPublicKey(),
		}, p.now)
		r.AttachmentID, r.Granted, p.Status.Open = a.Spec.AttachmentID, true, false
		for _, other := range p.members() {
			if other != r && (other.State == v1alpha1.ReplicaCurrent || other.Intact) {
				other.Set(v1alpha1.ReplicaStale, "a node was given the first replica alone", p.now)
			}
		}
	case p.published() && r.AttachmentID == h.ID && (!lives || a.Spec.AttachmentID != h.ID) && len(p.Status.In(v1alpha1.ReplicaCurrent)) == 1:
		h.Releasing = true
		p.SetHolder(h, p.now)
	}
}
