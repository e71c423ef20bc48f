// Package forcedetach takes a claim's volume from a node that cannot give it up.
package forcedetach

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Plan is what would be done.
type Plan struct {
	Node string
	// Dead is true if Kubernetes has marked the node as unreachable. Its kubelet is then not waited for.
	Dead bool
	// Volumes are taken from the node. The first is that of the named claim. On a dead node the other volumes of the
	// pods follow, because no kubelet unmounts them.
	Volumes []Volume
	// Pods use these volumes on the node.
	Pods []corev1.Pod
	// ForeignClaims are the claims of other drivers that the pods have on a dead node. DISTORT cannot fence them.
	ForeignClaims []string
}

// Volume is one that the node loses.
type Volume struct {
	Claim  string
	Handle handle.Handle
	// Server is the plan for the NFS server of a shared volume, if that is on the node too.
	Server *Plan
	// Successor is the second node of a replicated volume that the node holds, or "". It takes the volume over.
	Successor string
	// Relay is the holder through which the node uses a replicated volume, or "". Its plugin fences the node.
	Relay string
}

// addOtherNode sets Successor or Relay if two nodes have the volume.
func (v *Volume) addOtherNode(m *v1alpha1.VolumeMirror, node string) {
	holder, second := m.Status.Holder, m.Status.SecondNode
	switch {
	case holder == nil || second == nil:
	case node == holder.NodeID && second.Stays():
		v.Successor = second.NodeID
	case node == second.NodeID && m.Status.Relay != nil:
		v.Relay = holder.NodeID
	}
}
