package controller

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/await"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
)

// shares has what differs for a shared volume: its clients, and who expands its filesystem. The volume itself is an
// ordinary one, which Kubernetes attaches to the node of its NFS server by the plain handle.
type shares struct{ server *Server }

var errSharingOff = refusef(errState, "access mode %s with a filesystem on a block class needs an NFS server, which is a privileged pod: "+
	"set the chart's value sharedVolumes.enabled to true", v1alpha1.ReadWriteMany)

func asShared(h handle.Handle) handle.Handle {
	h.Shared = true
	return h
}

func sharedHandleOf(p v1alpha1.Slice) handle.Handle { return asShared(model.HandleOf(p)) }

// attachKey names what a publish or unpublish guards. That of a client waits for the server, whose own publish must go on meanwhile.
func attachKey(volume string, shared bool, node string) string {
	if shared {
		return volume + " on client " + node
	}
	return volume
}

// publish attaches a client. distort-manager starts the server for the first one.
func (sh shares) publish(ctx context.Context, p v1alpha1.Slice, node *registeredNode) (map[string]string, error) {
	s, volume := sh.server, sharedHandleOf(p)
	switch {
	case !s.sharedVolumes:
		return nil, errSharingOff
	case p.GetTransport() == v1alpha1.TransportNFS || p.GetAccessType() != v1alpha1.AccessMount:
		return nil, refusef(request.ErrInvalid, "only a filesystem on a block device can have a shared handle")
	case !node.shares:
		return nil, refusef(errState, "node %s cannot use shared volumes: it needs a plugin as new as the controller", node.NodeID)
	}
	uid, server := v1alpha1.AttachedUID(volume), identity.NFSServerName(volume.Name, volume.UID)
	wanted := s.newAttachmentFor(identity.SharedAttachmentName(uid, node.NodeID), p, node.NodeID)
	wanted.Spec.VolumeRef = v1alpha1.VolumeReference{Kind: v1alpha1.KindSharedVolume, Name: server, UID: types.UID(uid)}
	wanted.Spec.SharedVolume, wanted.Spec.TargetNode = volume.String(), server

	sub := s.attachments.Subscribe(s.key(wanted.Name))
	defer sub.Close()
	a, err := s.attach(ctx, sub, wanted, p, node)
	if err == nil {
		a, err = awaitAdmission(ctx, sub, a)
	}
	if err != nil {
		return nil, err
	}
	address, err := netip.ParseAddr(a.Status.Portals[0].Address)
	if err != nil {
		return nil, refusef(errFailed, "address of Service %s: %v", server, err)
	}
	return publishcontext.Context{
		NFSServer: address, TargetKey: string(a.Status.TargetPublicKey), HostNQN: a.Spec.HostNQN, AttachmentID: a.Spec.AttachmentID,
		Attachment:  formatonce.AttachmentRef{Namespace: a.Namespace, Name: a.Name, UID: string(a.UID)},
		Traceparent: tracing.Traceparent(p), AttachedAt: a.CreationTimestamp.Time,
	}.Encode()
}

func awaitAdmission(ctx context.Context, sub *await.Subscription[*v1alpha1.NVMeVolumeAttachment], latest *v1alpha1.NVMeVolumeAttachment) (*v1alpha1.NVMeVolumeAttachment, error) {
	ctx, cancel := withAnswerMargin(ctx)
	defer cancel()
	_, err := sub.Until(ctx, await.Present(latest.UID, func(a *v1alpha1.NVMeVolumeAttachment) (bool, error) {
		latest = a
		if v1alpha1.Deleting(a) {
			return false, refusef(errBusy, "NVMeVolumeAttachment %s is being withdrawn", a.Name)
		}
		admitted, err := granted(a)
		return admitted && len(a.Status.Portals) > 0, err
	}))
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("%s: %w", awaitedServer(latest), err)
	}
	return latest, err
}

// awaitedServer says why the attachment of a client has no answer.
func awaitedServer(a *v1alpha1.NVMeVolumeAttachment) string {
	if c := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAccessReady); c != nil && c.Status != metav1.ConditionTrue {
		return describe(c)
	}
	return fmt.Sprintf("no answer yet from the NFS server, pod %s/%s-0", a.Namespace, a.Spec.TargetNode)
}

// clients returns none for a volume that is not shared.
func (sh shares) clients(ctx context.Context, volume handle.Handle) ([]v1alpha1.NVMeVolumeAttachment, error) {
	return sh.server.cachedAttachments(ctx, identity.SharedUID(volume.UID))
}

// describe turns the description of a volume into that of its shared handle.
func (sh shares) describe(ctx context.Context, p v1alpha1.Slice, plain *csi.Volume) (_ *csi.Volume, nodes []string, _ error) {
	volume := sharedHandleOf(p)
	clients, err := sh.clients(ctx, volume)
	for i := range clients {
		nodes = append(nodes, clients[i].Spec.NodeID)
	}
	return &csi.Volume{VolumeId: volume.String(), CapacityBytes: plain.GetCapacityBytes(), AccessibleTopology: plain.GetAccessibleTopology()}, nodes, err
}

// expandFilesystem asks the node of the server. Without a server, the next one's node expands the filesystem when it stages it.
func (sh shares) expandFilesystem(ctx context.Context, p v1alpha1.Slice) error {
	ctx, cancel := withAnswerMargin(ctx)
	defer cancel()
	writers, err := sh.server.writers(ctx, model.HandleOf(p))
	if err != nil || len(writers) == 0 {
		return err
	}
	asked := fmt.Sprintf("%d/%s", capacityOf(p), newUUID())
	err = sh.server.ask(ctx, &writers[0], v1alpha1.ExpandRequestAnnotation, func(string) string { return asked }, func(a *v1alpha1.NVMeVolumeAttachment) (bool, error) {
		if answer := a.Status.Expansion; answer != nil && answer.Request == asked {
			return true, errorOf(answer.Error)
		}
		return false, nil
	})
	if err != nil {
		return refusef(errNotYet, "expand the filesystem of volume %s on the node of its NFS server: %v", p.GetName(), err)
	}
	return nil
}

// warnOfPlainText is for a class that keeps the data of its other volumes from crossing a network so.
func (sh shares) warnOfPlainText(ctx context.Context, want request.CreateVolume) {
	if want.Security.TLS || want.Security.Encrypted {
		sh.server.warn(ctx, claimOf(want), "NFSInPlainText",
			"The class encrypts the volume up to its NFS server. Between the server and the pods, only the pod network can encrypt the data")
	}
}

// nameSourcesAs gives snapshots of shared volumes the IDs by which the caller has named their sources.
func nameSourcesAs(ids []string, snapshots ...*csi.Snapshot) {
	for _, snapshot := range snapshots {
		source, _ := handle.Parse(snapshot.GetSourceVolumeId()) // the driver has written it
		if shared := asShared(source).String(); slices.Contains(ids, shared) {
			snapshot.SourceVolumeId = shared
		}
	}
}
