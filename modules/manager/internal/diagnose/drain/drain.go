// Package drain decides whether a replicated volume can do without a storage node.
package drain

import "github.com/distort-io/distort/modules/api/v1alpha1"

// Concerns reports whether a volume can hold up a drain. One with a single replica would do so for ever.
func Concerns(m *v1alpha1.VolumeMirror) bool {
	return m.Spec.Replicas > 1 && m.IsCarved() && !v1alpha1.Deleting(m)
}

// Needs reports whether the volume's I/O would stop without the node. Other replicas count if their node stays.
// A volume that needs all its replicas for writing is taken to need one less, or no node could ever be drained.
func Needs(m *v1alpha1.VolumeMirror, node string, stays func(node string) bool) bool {
	here, elsewhere := false, int32(0)
	for _, r := range m.Status.In(v1alpha1.ReplicaCurrent) {
		switch {
		case r.AwaySince != nil:
		case r.Node == node:
			here = true
		case !r.Leaving && stays(r.Node):
			elsewhere++
		}
	}
	return here && Concerns(m) && elsewhere < max(1, min(m.Spec.MinCurrentReplicas, m.Spec.Replicas-1))
}

// RelayOf returns the node through which a second node reaches the volume, or "". That node's I/O would stop with it.
func RelayOf(m *v1alpha1.VolumeMirror) string {
	if m.Status.Holder == nil || m.Status.RelayRequest == nil {
		return ""
	}
	return m.Status.Holder.NodeID
}

// MayRelay returns the holder of a volume that relays it or may come to, or "". A drain is what makes a virtual machine migrate, so
// that node needs its guard before there is a second one.
func MayRelay(m *v1alpha1.VolumeMirror) string {
	holder := m.Status.Holder
	if holder == nil || !holder.Published || m.GetAccessMode() != v1alpha1.ReadWriteMany {
		return ""
	}
	if m.Status.Unstaged && m.Status.RelayRequest == nil {
		return ""
	}
	return holder.NodeID
}
