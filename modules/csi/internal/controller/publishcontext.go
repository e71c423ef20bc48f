package controller

import (
	"cmp"
	"net/netip"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
)

// publishContext is what the node must know to find the volume and nothing
// else, from what distort-agent observed.
func publishContext(p v1alpha1.Slice, a *v1alpha1.NVMeVolumeAttachment, use request.Access) (map[string]string, error) {
	c := publishcontext.Context{
		HostNQN:      cmp.Or(a.Status.HostNQN, a.Spec.HostNQN),
		Attachment:   formatonce.AttachmentRef{Namespace: a.Namespace, Name: a.Name, UID: string(a.UID)},
		AttachmentID: a.Spec.AttachmentID,
		Traceparent:  tracing.Traceparent(p),
		AttachedAt:   a.CreationTimestamp.Time,
	}
	if v := model.StorageOf(p); v.NFSExport != nil {
		var err error
		if c.NFSServer, err = netip.ParseAddr(v.NFSServer); err != nil {
			return nil, refusef(errNotYet, "nfsServer of Volume %s: %v", p.GetName(), err)
		}
	} else if err := describeDevice(&c, p, a); err != nil {
		return nil, err
	}
	return encode(c, p, use)
}

func encode(c publishcontext.Context, p v1alpha1.Slice, use request.Access) (map[string]string, error) {
	// Only where the node would guess wrong: one of an earlier version refuses the key.
	if use.Filesystem == "" && p.GetFilesystem() == v1alpha1.XFS && !c.Recorded.Finished() {
		c.Filesystem = filesystem.XFS
	}
	c.Adopt = use.Adopts(p)
	encoded, err := c.Encode()
	if err != nil {
		return nil, refusef(errNotYet, "%s %s: %v", p.GetReference().Kind, p.GetName(), err)
	}
	return encoded, nil
}

// describeDevice adds what a volume over NVMe-oF has.
func describeDevice(c *publishcontext.Context, p v1alpha1.Slice, a *v1alpha1.NVMeVolumeAttachment) error {
	uid := string(v1alpha1.OriginalUID(p))
	c.Namespace = initiator.Identity{NQN: cmp.Or(a.Status.SubsystemNQN, p.GetNQN()), NSID: identity.NSID, UUID: identity.NamespaceUUID(uid), NGUID: identity.NamespaceNGUID(uid)}
	c.FilesystemUUID, c.Zeroed, c.Imported = identity.FilesystemUUID(uid), p.IsZeroed(), p.IsImported()
	security := v1alpha1.SecurityOf(p)
	c.TargetKey, c.TLS, c.Encrypted = string(a.Status.TargetPublicKey), security.TLS, security.Encrypted
	c.Zeroed = c.Zeroed && !c.Encrypted // zeros decrypt to noise
	c.Recorded = recorded(p.GetFilesystemStatus(), a.Status.Filesystem)
	portals := p.GetPortals()
	for _, portal := range portals[:min(len(portals), publishcontext.MaxPortals)] {
		address, err := netip.ParseAddr(portal.Address)
		if err != nil {
			return refusef(errFailed, "portal of %s %s: %v", p.GetReference().Kind, p.GetName(), err)
		}
		c.Portals = append(c.Portals, initiator.Portal{Transport: initiator.Transport(portal.Transport), Address: address, Port: uint16(portal.Port)})
	}
	return nil
}

// recorded is the finished format record, of the volume or of the attachment
// whose node has just written it.
func recorded(records ...*v1alpha1.FilesystemStatus) formatonce.Record {
	for _, r := range records {
		if r != nil && r.FormattedAt != nil {
			return formatonce.Record{
				Type: filesystem.Type(r.Type), UUID: r.UUID, StartedAt: timeOf(r.FormatStartedAt), FormattedAt: r.FormattedAt.Time,
			}
		}
	}
	return formatonce.Record{}
}

func timeOf(t *metav1.Time) time.Time {
	if t == nil {
		return time.Time{}
	}
	return t.Time
}
