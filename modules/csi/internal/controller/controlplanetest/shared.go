package controlplanetest

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// ServiceAddress is where the clients of every shared volume find its server.
const ServiceAddress = "192.0.2.10"

// nfsClient plays distort-manager and the server of a shared volume, for the attachment of one client.
func (s *Stub) nfsClient(ctx context.Context, b Behaviour, a *v1alpha1.NVMeVolumeAttachment) error {
	old := a.DeepCopy()
	switch {
	case b.HoldServer != "":
		setCondition(a, &a.Status.Conditions, v1alpha1.ConditionAccessReady, false, v1alpha1.ReasonServerNotReady, b.HoldServer)
	case v1alpha1.Deleting(a):
		controllerutil.RemoveFinalizer(a, v1alpha1.AccessFinalizer)
		return client.IgnoreNotFound(s.client.Patch(ctx, a, client.MergeFrom(old)))
	default:
		a.Status.ObservedAttachmentID = a.Spec.AttachmentID
		a.Status.Portals = []v1alpha1.Portal{{Transport: v1alpha1.TransportTCP, Address: ServiceAddress, Port: 2049}}
		if a.Spec.HostPublicKey != "" {
			a.Status.TargetPublicKey = b.TargetKey
		}
		setCondition(a, &a.Status.Conditions, v1alpha1.ConditionAccessReady, true, v1alpha1.ReasonGranted, "exported")
	}
	return s.patchStatus(ctx, a, old)
}
