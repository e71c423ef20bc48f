// Package model is the one view of a volume that DISTORT's programs share. NVMePartition, Volume and VolumeMirror
// are how volumes are stored in Kubernetes. A Volume here is what a claim has, with one or more replicas, and
// Storage says where and how one replica is stored.
//
// Both share memory with the object that they were read from.
package model

import (
	"slices"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Volume is a volume as its claim sees it. Size, options and format record are those of its v1alpha1.Slice.
type Volume struct {
	// Replicas are those that it has now. Without a mirror, its own object is the only one.
	Replicas []v1alpha1.Replica
	// Wanted is how many it should have, and MinCurrent how many must have a write.
	Wanted, MinCurrent int32
	// Mirror is nil unless the node that uses it mirrors over its replicas.
	Mirror *v1alpha1.VolumeMirror
	// Holder has that mirror for its pods, or is nil.
	Holder *v1alpha1.MirrorHolder
	// SecondNode reaches that mirror through the holder, or is nil.
	SecondNode *v1alpha1.MirrorHolder
}

// Of reads the object of a volume. The object of a replica reads as a volume with only that replica.
func Of(s v1alpha1.Slice) Volume {
	m, mirrored := s.(*v1alpha1.VolumeMirror)
	if !mirrored {
		itself := v1alpha1.Replica{Name: s.GetName(), UID: v1alpha1.OriginalUID(s), Node: s.GetTargetNode(), State: v1alpha1.ReplicaCurrent}
		return Volume{Replicas: []v1alpha1.Replica{itself}, Wanted: 1, MinCurrent: 1}
	}
	v := Volume{Replicas: m.Status.Replicas, Wanted: m.Spec.Replicas, MinCurrent: m.Spec.MinCurrentReplicas, Mirror: m, SecondNode: m.Status.SecondNode}
	if h := m.Status.Holder; h != nil && h.Published {
		v.Holder = h
	}
	return v
}

// Users returns the holder and the second node, as far as the volume has them.
func (v Volume) Users() []*v1alpha1.MirrorHolder {
	return slices.DeleteFunc([]*v1alpha1.MirrorHolder{v.Holder, v.SecondNode}, func(h *v1alpha1.MirrorHolder) bool { return h == nil })
}

// User returns the one of Users that is this node, or nil.
func (v Volume) User(node string) *v1alpha1.MirrorHolder {
	for _, user := range v.Users() {
		if user.NodeID == node {
			return user
		}
	}
	return nil
}

// Current returns the replicas that have every write.
func (v Volume) Current() []v1alpha1.Replica {
	return slices.DeleteFunc(slices.Clone(v.Replicas), func(r v1alpha1.Replica) bool { return r.State != v1alpha1.ReplicaCurrent })
}

// HandleOf is the handle in the PersistentVolume of the volume that the object is, or is a replica of.
func HandleOf(s v1alpha1.Slice) handle.Handle {
	if parent, replica := v1alpha1.ReplicaOf(s); replica {
		return parent
	}
	if m, mirrored := s.(*v1alpha1.VolumeMirror); mirrored {
		return m.VolumeHandle()
	}
	return v1alpha1.HandleOf(s)
}
