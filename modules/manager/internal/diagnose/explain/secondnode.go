package explain

import (
	"fmt"
	"net"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// ReasonRelayFailed means that the holder of a replicated volume cannot export it to the second node.
const ReasonRelayFailed = "RelayFailed"

// hasSecondNode reports whether a second node has the replicated volume beside its holder.
func (s *Snapshot) hasSecondNode() bool {
	return s.Mirror != nil && s.Mirror.Status.Holder != nil && s.Mirror.Status.SecondNode != nil
}

// accessBesideHolder is accessOf for a pod that is not on the holder, while the volume has a second node.
// The second node has no NVMeVolumeAttachment: the VolumeMirror admits it.
func (s *Snapshot) accessBesideHolder(pod *corev1.Pod) Finding {
	holder, second := s.Mirror.Status.Holder, s.Mirror.Status.SecondNode
	if !second.Stays() {
		return s.waiting(s.fencerOfSecondNode(), time.Time{}, fmt.Sprintf("access of node %s is being withdrawn", second.NodeID))
	}
	if pod.Spec.NodeName != second.NodeID {
		return s.thirdNode(pod)
	}
	if f := s.attached(pod); f != nil {
		return *f
	}
	return passed("node %s is admitted as the second node, beside node %s", second.NodeID, holder.NodeID)
}

// fencerOfSecondNode is the holder's plugin until that has ended the relay, and then the manager.
func (s *Snapshot) fencerOfSecondNode() Owner {
	if s.Mirror.Status.Relay != nil {
		return Owner{Component: CSINode, Node: s.Mirror.Status.Holder.NodeID}
	}
	return Owner{Component: Manager}
}

func (s *Snapshot) thirdNode(pod *corev1.Pod) Finding {
	status := &s.Mirror.Status
	f := s.waiting(Owner{Component: User}, scheduledAt(pod), fmt.Sprintf(
		"pod %s/%s on node %s waits until node %s or node %s gives the volume up, because a replicated volume serves two nodes at a time",
		pod.Namespace, pod.Name, pod.Spec.NodeName, status.Holder.NodeID, status.SecondNode.NodeID))
	f.Reason = "HeldByTwoNodes"
	return f
}

// usesRelay reports whether the node reaches the volume through the holder. A second node keeps its own attachment until its
// relay works, if the volume got its mirror while both nodes used it.
func (s *Snapshot) usesRelay(node string) bool {
	if !s.hasSecondNode() || s.Mirror.Status.SecondNode.NodeID != node {
		return false
	}
	own, _ := s.attachmentOf(node)
	return own == nil
}

// relayOf is connectionOf for a pod on the second node. The relay is judged for a running pod too, whose I/O waits without it.
func (s *Snapshot) relayOf(pod *corev1.Pod) Finding {
	status := &s.Mirror.Status
	request, relay := status.RelayRequest, status.Relay
	holder := Owner{Component: CSINode, Node: status.Holder.NodeID}
	second := Owner{Component: CSINode, Node: pod.Spec.NodeName}
	var since time.Time // nothing records when a running pod has lost its relay
	if !mounted(pod) {
		since = scheduledAt(pod)
	}
	if request == nil {
		return s.connecting(pod, since, fmt.Sprintf("node %s has not asked node %s for a relay yet", second.Node, holder.Node))
	}
	switch {
	case status.Holder.Releasing:
		return s.waiting(Owner{Component: Manager}, time.Time{}, fmt.Sprintf("node %s takes the volume over from node %s", second.Node, holder.Node))
	case request.LostCaches != status.LostCaches:
		message := fmt.Sprintf("the replicas have lost writes that were not flushed, so I/O on node %s fails until its pods are restarted", second.Node)
		return broken(Owner{Component: User}, message, Evidence{Object: NameOf(s.Mirror), Reason: "LostWrites", Message: message})
	case relay == nil || relay.ID != request.ID:
		return s.waiting(holder, since, fmt.Sprintf("node %s has not begun to relay the volume to node %s", holder.Node, second.Node))
	case relay.Error != "":
		message := fmt.Sprintf("node %s cannot relay the volume to node %s: %s", holder.Node, second.Node, relay.Error)
		return broken(holder, message, Evidence{Object: NameOf(s.Mirror), Reason: ReasonRelayFailed, Message: relay.Error})
	case !request.Connected:
		return s.connecting(pod, since, fmt.Sprintf("node %s is not connected to the relay of node %s at %s", second.Node, holder.Node, addressOf(relay)))
	}
	return passed("node %s is connected through node %s", second.Node, holder.Node)
}

// connecting is the finding while the plugin of the pod's node must act next. An error that the kubelet has reported says more.
func (s *Snapshot) connecting(pod *corev1.Pod, since time.Time, message string) Finding {
	if f := s.mountingFailed(pod, Connection); f != nil && !mounted(pod) {
		return *f
	}
	return s.waiting(Owner{Component: CSINode, Node: pod.Spec.NodeName}, since, message)
}

func addressOf(relay *v1alpha1.Relay) string {
	return net.JoinHostPort(relay.Portal.Address, strconv.Itoa(int(relay.Portal.Port)))
}
