package attach

import (
	"context"
	"net/netip"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/progress"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// sharedVolumes attaches the clients of shared volumes. The volume itself is an ordinary one,
// which Kubernetes attaches to the node of its NFS server by the plain handle.
type sharedVolumes struct {
	store       *store.Store
	admission   admission
	attachments attachments
	// enabled is true if distort-manager runs NFS servers.
	enabled bool
}

// publish attaches a client. distort-manager starts the server for the first client.
func (s sharedVolumes) publish(ctx context.Context, v v1alpha1.Slice, node *store.Node) (map[string]string, error) {
	switch {
	case !s.enabled:
		return nil, refusal.ErrSharingOff
	case v.GetTransport() == v1alpha1.TransportNFS, v.GetAccessType() != v1alpha1.AccessMount:
		return nil, refusal.Newf(request.ErrInvalid, "only a filesystem on a block device can have a shared handle")
	case !node.Shares:
		return nil, refusal.Newf(refusal.ErrState, "node %s cannot use shared volumes: it needs a plugin as new as the controller", node.ID)
	}
	shared := store.Shared(model.HandleOf(v))
	uid := v1alpha1.AttachedUID(shared)
	server := identity.NFSServerName(shared.Name, shared.UID)

	watch := s.store.Attachments.Watch(identity.SharedAttachmentName(uid, node.ID))
	defer watch.Close()
	a, err := s.attachments.getOrCreate(ctx, watch, wantedAttachment{
		volume: v,
		node:   node,
		ref:    v1alpha1.VolumeReference{Kind: v1alpha1.KindSharedVolume, Name: server, UID: types.UID(uid)},
		target: server,
		complete: func(spec *v1alpha1.NVMeVolumeAttachmentSpec) error {
			spec.SharedVolume = shared.String()
			// A node that has published no key is not refused. It gives its key to the NFS server when it stages the volume.
			s.admission.credentialsFor(v, node).addTo(spec)
			return nil
		},
	})
	if err != nil {
		return nil, err
	}
	a, err = awaitServer(ctx, watch, a)
	if err != nil {
		return nil, err
	}

	address, err := netip.ParseAddr(a.Status.Portals[0].Address)
	if err != nil {
		return nil, refusal.Newf(refusal.ErrFailed, "address of Service %s: %v", server, err)
	}
	c := contextOf(v, a)
	c.NFSServer = address
	c.TargetKey = string(a.Status.TargetPublicKey)
	return c.Encode()
}

// awaitServer waits until the NFS server has admitted the client, and has an address.
func awaitServer(ctx context.Context, watch *attachmentWatch, a *v1alpha1.NVMeVolumeAttachment) (*v1alpha1.NVMeVolumeAttachment, error) {
	ctx, cancel := store.WithAnswerMargin(ctx)
	defer cancel()
	admitted := func(a *v1alpha1.NVMeVolumeAttachment) (bool, error) {
		if err := checkNotWithdrawn(a); err != nil {
			return false, err
		}
		granted, err := isGranted(a)
		return granted && len(a.Status.Portals) > 0, err
	}
	return watch.Until(ctx, a, admitted, progress.Client)
}
