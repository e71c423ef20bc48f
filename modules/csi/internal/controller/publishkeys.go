package controller

import (
	"cmp"
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// askForKeys says in a new attachment how its host is to be admitted.
func (s *Server) askForKeys(a *v1alpha1.NVMeVolumeAttachment, p v1alpha1.Slice, node *registeredNode) error {
	if p.GetTransport() == v1alpha1.TransportNFS {
		return nil
	}
	a.Spec.Authentication = cmp.Or(v1alpha1.SecurityOf(p).Authentication, s.authentication)
	if a.Spec.Authentication != v1alpha1.AuthenticationOff && node.uniqueNQNs {
		a.Spec.HostPublicKey = node.publicKey
	}
	if a.IsClient() {
		return nil // a node that has published no key gives it to the NFS server when it stages the volume
	}
	if a.Spec.Authentication == v1alpha1.AuthenticationRequired && a.Spec.HostPublicKey == "" {
		return refusef(errState, "authentication is required, and node %s has published no key (annotation %s of its CSINode): "+
			"it needs Linux 6.0 or later with CONFIG_NVME_HOST_AUTH, and a plugin that knows authentication", node.NodeID, v1alpha1.PublicKeyAnnotation)
	}
	return nil
}

func requiresKeys(a *v1alpha1.NVMeVolumeAttachment, p v1alpha1.Slice) bool {
	return a.Spec.Authentication == v1alpha1.AuthenticationRequired || v1alpha1.SecurityOf(p).Authentication == v1alpha1.AuthenticationRequired
}

// refusedKeys is the condition by which the agent says that it cannot do what the attachment requires.
func refusedKeys(a *v1alpha1.NVMeVolumeAttachment, p v1alpha1.Slice) *metav1.Condition {
	if c := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAuthenticated); c != nil && c.Status == metav1.ConditionFalse && requiresKeys(a, p) {
		return c
	}
	return nil
}

// checkKeys withdraws an answered attachment that lacks the keys which it requires. An older agent admits
// its host all the same, and the next attempt starts with what the nodes can do then.
func (s *Server) checkKeys(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, p v1alpha1.Slice) error {
	if !requiresKeys(a, p) || a.Status.TargetPublicKey != "" {
		return nil
	}
	why := "distort-agent on " + a.Spec.TargetNode + " does not know it: upgrade the agent"
	if c := refusedKeys(a, p); c != nil {
		why = describe(c)
	}
	return errors.Join(refusef(errState, "authentication is required: %s", why), s.deleteAttachment(ctx, a))
}
