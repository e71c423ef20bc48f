package controller

import (
	"context"
	"errors"
	"fmt"

	"github.com/container-storage-interface/spec/lib/go/csi"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/await"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/telemetry"
)

// ControllerPublishVolume makes the attachment of a node and waits until the
// target admits exactly that host.
func (s *Server) ControllerPublishVolume(ctx context.Context, r *csi.ControllerPublishVolumeRequest) (*csi.ControllerPublishVolumeResponse, error) {
	want, err := request.ParsePublish(r, s.namespace)
	if err != nil {
		return nil, toStatus(err)
	}
	release, err := s.guard(attachKey(want.Volume.Name, want.Shared, want.NodeID))
	if err != nil {
		return nil, toStatus(err)
	}
	defer release()
	published, err := s.publish(ctx, want)
	if err != nil {
		return nil, toStatus(fmt.Errorf("publish volume %s to node %s: %w", want.Volume, want.NodeID, err))
	}
	return &csi.ControllerPublishVolumeResponse{PublishContext: published}, nil
}

func (s *Server) publish(ctx context.Context, want request.Publish) (map[string]string, error) {
	p, err := s.existingVolume(ctx, want.Volume)
	if err != nil {
		return nil, err
	}
	node, err := s.knownNode(ctx, want.NodeID)
	if err != nil {
		return nil, err
	}
	switch err := want.Access.Suits(p); {
	case err != nil:
		return nil, err
	case v1alpha1.Deleting(p):
		return nil, refusef(errState, "the volume is being deleted")
	case p.IsFailed() && isMirror(p):
		return nil, refusef(errFailed, "%s", progress(p))
	case p.GetTargetNode() == "":
		return nil, refusef(errNotYet, "the volume is not placed yet")
	case model.Of(p).Filling():
		return nil, refusef(errNotYet, "%s", progress(p))
	case want.Shared:
		return shares{s}.publish(ctx, p, node)
	case isMirror(p):
		return s.publishMirror(ctx, want, node)
	}
	name, err := s.attachmentName(ctx, p, want.NodeID)
	if err != nil {
		return nil, err
	}
	sub := s.attachments.Subscribe(s.key(name))
	defer sub.Close()
	a, err := s.attach(ctx, sub, s.newAttachmentFor(name, p, node.NodeID), p, node)
	if err != nil {
		return nil, err
	}
	latest := a
	a, err = sub.Until(ctx, await.Present(a.UID, func(a *v1alpha1.NVMeVolumeAttachment) (bool, error) {
		latest = a
		if v1alpha1.Deleting(a) {
			return false, refusef(errBusy, "NVMeVolumeAttachment %s is being withdrawn", a.Name)
		}
		if refusedKeys(a, p) != nil {
			return true, nil
		}
		return granted(a)
	}))
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, fmt.Errorf("%s: %w", access(latest), err)
	}
	if err != nil {
		return nil, err
	}
	if err := s.checkKeys(ctx, a, p); err != nil {
		return nil, err
	}
	if p, err = s.awaitExport(ctx, p, a.Spec.TargetNode); err != nil {
		return nil, err
	}
	return publishContext(p, a, want.Access)
}

// awaitExport returns the volume as the agent of the node has exported it. Its address may have changed
// during the wait for access, and Kubernetes keeps an answer for as long as the VolumeAttachment exists.
func (s *Server) awaitExport(ctx context.Context, p v1alpha1.Slice, node string) (v1alpha1.Slice, error) {
	p, err := s.family(p.GetReference().Kind).volumes.WaitFor(ctx, client.ObjectKeyFromObject(p), await.Present(p.GetUID(), func(p v1alpha1.Slice) (bool, error) {
		return exportedBy(p, node), nil
	}))
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, fmt.Errorf("%s: %w", awaitingAgent("not exported yet", node), err)
	}
	return p, err
}

// attachmentName is one for the volume where it has one user, so that two
// attachments of a single-writer volume cannot exist. A volume that
// many nodes read has one writer too, until its journal is replayed: the node that
// comes first does that alone, and keeps the attachment by which it did.
func (s *Server) attachmentName(ctx context.Context, p v1alpha1.Slice, nodeID string) (string, error) {
	alone, shared := identity.AttachmentName(string(v1alpha1.OriginalUID(p))), identity.SharedAttachmentName(string(v1alpha1.OriginalUID(p)), nodeID)
	switch mode := p.GetAccessMode(); {
	case request.SingleNode(mode):
		return alone, nil
	case v1alpha1.AttachesSideBySide(p):
		return shared, nil
	case !p.GetFilesystemStatus().Recovered():
		return alone, nil
	}
	first := newAttachment()
	if err := s.client.Get(ctx, s.key(alone), first); client.IgnoreNotFound(err) != nil {
		return "", fmt.Errorf("read NVMeVolumeAttachment %s: %w", alone, err)
	}
	if first.Spec.NodeID == nodeID {
		return alone, nil
	}
	return shared, nil
}

// attach returns the node's attachment, made now or before. One of the same
// node that is being revoked goes first, and so does another node's that an administrator
// permits to be taken over; any other is that node's.
func (s *Server) attach(ctx context.Context, sub *await.Subscription[*v1alpha1.NVMeVolumeAttachment], wanted *v1alpha1.NVMeVolumeAttachment,
	p v1alpha1.Slice, node *registeredNode,
) (*v1alpha1.NVMeVolumeAttachment, error) {
	key, nodeID := client.ObjectKeyFromObject(wanted), node.NodeID
	for {
		a, cached := newAttachment(), true
		err := s.client.Get(ctx, key, a)
		if apierrors.IsNotFound(err) {
			a = wanted.DeepCopy()
			if err := s.completeAttachment(ctx, a, p, node); err != nil {
				return nil, err
			}
			if err = s.client.Create(ctx, a); apierrors.IsAlreadyExists(err) {
				a, cached = newAttachment(), false
				if err = s.live.Get(ctx, key, a); apierrors.IsNotFound(err) {
					return nil, refusef(errBusy, "NVMeVolumeAttachment %s is being created and deleted", key)
				}
			}
		}
		if err != nil {
			return nil, fmt.Errorf("create NVMeVolumeAttachment %s: %w", key, err)
		}
		switch {
		case a.Spec.VolumeRef.UID != wanted.Spec.VolumeRef.UID:
			return nil, refusef(errFailed, "NVMeVolumeAttachment %s is of volume %s", key, a.Spec.VolumeRef.UID)
		case a.Annotations[v1alpha1.ReplicaOfAnnotation] != "":
			return nil, refusef(errBusy, "NVMeVolumeAttachment %s belongs to a VolumeMirror", key)
		case v1alpha1.Predates(a, p):
			// distort-manager deletes it, and distort-agent fences its host.
		case a.Spec.NodeID != nodeID && v1alpha1.Deleting(a):
			return nil, refusef(errState, "access of node %s is still being revoked (%s)", a.Spec.NodeID, access(a))
		case a.Spec.NodeID != nodeID:
			if err := s.takeOver(ctx, a); err != nil {
				if p.GetAccessMode() == v1alpha1.ReadOnlyMany {
					err = fmt.Errorf("the first node that reads the volume replays its journal, alone: %w", err)
				}
				return nil, err
			}
		case !v1alpha1.Deleting(a):
			return a, nil
		}
		if err := s.revoked(ctx, sub, a, cached); err != nil {
			return nil, err
		}
	}
}

// completeAttachment adds what depends on the node, and a new ID. It refuses a node that cannot have the volume.
func (s *Server) completeAttachment(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, p v1alpha1.Slice, node *registeredNode) (err error) {
	if err := s.hasSlot(ctx, node); err != nil {
		return err
	}
	if err := s.askForKeys(a, p, node); err != nil {
		return err
	}
	if a.Spec.ClientAddresses, err = s.clientAddresses(ctx, p, node.NodeID); err != nil {
		return err
	}
	if !a.IsClient() {
		a.Spec.UniqueNQNs = node.uniqueNQNs && p.GetTransport() != v1alpha1.TransportNFS
	}
	a.SetIOLimits(v1alpha1.IOLimitsOf(p))
	a.Spec.AttachmentID = s.newAttachmentID()
	v1alpha1.CreateFor(a, p)
	telemetry.Mark(ctx, a)
	s.protection.Protect(a)
	return nil
}

func (s *Server) newAttachmentFor(name string, p v1alpha1.Slice, nodeID string) *v1alpha1.NVMeVolumeAttachment {
	return &v1alpha1.NVMeVolumeAttachment{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: name, Finalizers: []string{v1alpha1.AccessFinalizer}},
		Spec: v1alpha1.NVMeVolumeAttachmentSpec{
			VolumeRef:  p.GetReference(),
			TargetNode: p.GetTargetNode(),
			NodeID:     nodeID,
			HostNQN:    identity.HostNQN(nodeID),
		},
	}
}
