package recovery

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// The limits of spec.replicas for a replicated volume whose labels do not record it.
const minReplicas, maxReplicas = 2, 3

// findOrigins finds the handles of volumes that got their mirror after their creation. The label of such a first
// replica may not name its mirror, and it must not be taken for the volume, since it may be stale.
func (p *planner) findOrigins(items []*Item) {
	parents := map[types.UID]bool{}
	for n := range p.Mirrors {
		if m := &p.Mirrors[n]; m.Spec.Origin != "" && !m.AwaitsOrigin() {
			h := m.VolumeHandle()
			p.handles[identity.ExternalID(h.UID)], parents[types.UID(h.UID)] = h, true
		}
	}
	for _, v := range p.Volumes {
		if h, replica := v1alpha1.ReplicaOf(v); replica {
			p.handles[identity.ExternalID(h.UID)], parents[types.UID(h.UID)] = h, true
		}
	}
	for _, i := range items {
		parents[i.label.ParentUID] = true
	}
	for _, i := range items {
		if i.Kind != handle.Snapshot && parents[i.label.UID] {
			i.label.ParentUID, i.label.ParentName = i.label.UID, i.Name
			p.handles[i.Orphan.Name] = cmp.Or(p.handles[i.Orphan.Name], p.handleOf(i))
		}
	}
}

// frontHandle is the handle by which Kubernetes knows an item: that of its parent, if it is a replica or one
// copy of a snapshot.
func (p *planner) frontHandle(i *Item) handle.Handle {
	if i.label.ParentUID == "" {
		return p.handleOf(i)
	}
	h := handle.Handle{Kind: handle.VolumeMirror, Name: i.label.ParentName, UID: string(i.label.ParentUID)}
	if i.Kind == handle.Snapshot {
		h.Kind = handle.MirrorSnapshot
		return h
	}
	return cmp.Or(p.handles[identity.ExternalID(h.UID)], h)
}

// mirror returns the VolumeMirror of a replica. It plans one if there is none, which all its replicas share.
// No replica of such a mirror is current, so an administrator must choose one.
func (p *planner) mirror(i *Item, replica v1alpha1.Slice) *v1alpha1.VolumeMirror {
	h := p.frontHandle(i)
	for n := range p.Mirrors {
		if p.Mirrors[n].VolumeHandle() == h {
			i.Note = "it is a replica of " + h.Name + ", and is rebuilt or removed"
			return &p.Mirrors[n]
		}
	}
	i.Note = "it is a replica; afterwards choose one with: kubectl distort use-replica " + h.Name
	recorded := ptr.Deref(i.label.Binding, medium.Binding{}).Replicas
	p.replicas[h]++
	if p.replicas[h] > 1 {
		i.parent = p.parents[h]
		i.parent.Spec.Replicas = max(i.parent.Spec.Replicas, min(cmp.Or(recorded, p.replicas[h]), maxReplicas))
		return i.parent
	}
	m := &v1alpha1.VolumeMirror{ObjectMeta: metav1.ObjectMeta{Name: h.Name, Finalizers: []string{v1alpha1.SliceFinalizer}, Annotations: map[string]string{
		v1alpha1.HandleAnnotation: h.String(), v1alpha1.DeletionProtectionAnnotation: "true",
	}}, Spec: v1alpha1.VolumeMirrorSpec{Replicas: minReplicas}}
	if h.Kind != handle.VolumeMirror {
		m.Spec.Origin, m.Spec.Replicas = h.String(), 1
		v1alpha1.SetHandle(m, handle.Handle{Kind: handle.VolumeMirror, Name: h.Name, UID: h.UID})
	}
	if b := i.label.Binding; b != nil {
		m.Spec.MinCurrentReplicas, m.Spec.ReplaceAfterSeconds = b.MinCurrentReplicas, b.ReplaceAfterSeconds
		m.Spec.Replicas = max(min(cmp.Or(recorded, m.Spec.Replicas), maxReplicas), b.MinCurrentReplicas)
	}
	if by := i.label.RequestedBy; by.Name != "" {
		m.Annotations[v1alpha1.RequestedByAnnotation] = by.String()
	}
	template := replica.DeepCopyObject().(v1alpha1.Slice)
	model.Place(template, func(at *model.Placement) { *at = model.Placement{} })
	m.SetTemplate(template)
	i.parent, p.parents[h] = m, m
	return m
}
