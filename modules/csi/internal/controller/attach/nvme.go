package attach

import (
	"cmp"
	"context"
	"net/netip"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
)

// nvmeTransport is the transport of a block device.
type nvmeTransport struct{ admission admission }

func (t nvmeTransport) completeAttachment(_ context.Context, spec *v1alpha1.NVMeVolumeAttachmentSpec, v v1alpha1.Slice, node *store.Node) error {
	keys := t.admission.credentialsFor(v, node)
	if err := keys.check(node); err != nil {
		return err
	}
	keys.addTo(spec)
	spec.UniqueNQNs = node.UniqueNQNs
	return nil
}

func (nvmeTransport) completeContext(c *publishcontext.Context, v v1alpha1.Slice, a *v1alpha1.NVMeVolumeAttachment) error {
	uid := string(v1alpha1.OriginalUID(v))
	security := v1alpha1.SecurityOf(v)
	c.Namespace = initiator.Identity{
		NQN:   cmp.Or(a.Status.SubsystemNQN, v.GetNQN()),
		NSID:  identity.NSID,
		UUID:  identity.NamespaceUUID(uid),
		NGUID: identity.NamespaceNGUID(uid),
	}
	c.FilesystemUUID = identity.FilesystemUUID(uid)
	c.Zeroed = readsAsZeros(v)
	c.Imported = v.IsImported()
	c.TargetKey = string(a.Status.TargetPublicKey)
	c.TLS = security.TLS
	c.Encrypted = security.Encrypted
	// The attachment has the record first if its node has just formatted the volume.
	c.Recorded = store.FormatRecord(v.GetFilesystemStatus(), a.Status.Filesystem)

	portals := v.GetPortals()
	if len(portals) > publishcontext.MaxPortals {
		portals = portals[:publishcontext.MaxPortals]
	}
	for _, portal := range portals {
		address, err := netip.ParseAddr(portal.Address)
		if err != nil {
			return refusal.Newf(refusal.ErrFailed, "portal of %s %s: %v", v.GetReference().Kind, v.GetName(), err)
		}
		c.Portals = append(c.Portals, initiator.Portal{Transport: initiator.Transport(portal.Transport), Address: address, Port: uint16(portal.Port)})
	}
	return nil
}
