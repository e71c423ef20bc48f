package attach

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/progress"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
)

// plainVolumes attaches a node directly to the storage node of a volume.
type plainVolumes struct {
	store       *store.Store
	admission   admission
	attachments attachments
}

// transport is what differs between a block device over NVMe-oF and a dataset over NFS.
type transport interface {
	// completeAttachment adds to a new attachment how the node is admitted. It refuses a node that cannot have the volume.
	completeAttachment(ctx context.Context, spec *v1alpha1.NVMeVolumeAttachmentSpec, v v1alpha1.Slice, node *store.Node) error
	// completeContext adds to the publish context how the node finds the volume.
	completeContext(c *publishcontext.Context, v v1alpha1.Slice, a *v1alpha1.NVMeVolumeAttachment) error
}

func (p plainVolumes) transportOf(v v1alpha1.Slice) transport {
	if v.GetTransport() == v1alpha1.TransportNFS {
		return nfsTransport{live: p.store.Live}
	}
	return nvmeTransport{admission: p.admission}
}

func (p plainVolumes) publish(ctx context.Context, v v1alpha1.Slice, node *store.Node, access request.Access) (map[string]string, error) {
	over := p.transportOf(v)
	a, err := p.admit(ctx, v, node, over)
	if err != nil {
		return nil, err
	}
	v, err = p.awaitExport(ctx, v, a.Spec.TargetNode)
	if err != nil {
		return nil, err
	}
	c := contextOf(v, a)
	c.HostNQN = cmp.Or(a.Status.HostNQN, a.Spec.HostNQN)
	if err := over.completeContext(&c, v, a); err != nil {
		return nil, err
	}
	return encodeContext(c, v, access)
}

// admit returns the node's attachment once the target admits its host.
func (p plainVolumes) admit(ctx context.Context, v v1alpha1.Slice, node *store.Node, over transport) (*v1alpha1.NVMeVolumeAttachment, error) {
	name, err := AttachmentName(ctx, p.store, v, node.ID)
	if err != nil {
		return nil, err
	}
	watch := p.store.Attachments.Watch(name)
	defer watch.Close()
	a, err := p.attachments.getOrCreate(ctx, watch, wantedAttachment{
		volume: v,
		node:   node,
		ref:    v.GetReference(),
		target: v.GetTargetNode(),
		complete: func(spec *v1alpha1.NVMeVolumeAttachmentSpec) error {
			return over.completeAttachment(ctx, spec, v, node)
		},
	})
	if err != nil {
		return nil, err
	}
	answered := func(a *v1alpha1.NVMeVolumeAttachment) (bool, error) {
		if err := checkNotWithdrawn(a); err != nil {
			return false, err
		}
		if requiresKeys(a, v) && keysRefusal(a) != nil {
			return true, nil
		}
		return isGranted(a)
	}
	a, err = watch.Until(ctx, a, answered, progress.Attachment)
	if err != nil {
		return nil, err
	}
	if requiresKeys(a, v) && a.Status.TargetPublicKey == "" {
		return nil, p.withdrawUnauthenticated(ctx, a)
	}
	return a, nil
}

// withdrawUnauthenticated deletes an answered attachment that lacks the keys which it requires, and returns why. An older
// agent admits the host all the same. The next attempt then starts with what the nodes can do by that time.
func (p plainVolumes) withdrawUnauthenticated(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment) error {
	why := "distort-agent on " + a.Spec.TargetNode + " does not know it: upgrade the agent"
	if c := keysRefusal(a); c != nil {
		why = progress.Condition(c)
	}
	deletion := p.store.DeleteUnchangedAttachment(ctx, a)
	return errors.Join(refusal.Newf(refusal.ErrState, "authentication is required: %s", why), deletion)
}

func requiresKeys(a *v1alpha1.NVMeVolumeAttachment, v v1alpha1.Slice) bool {
	return a.Spec.Authentication == v1alpha1.AuthenticationRequired || v1alpha1.SecurityOf(v).Authentication == v1alpha1.AuthenticationRequired
}

// keysRefusal returns the condition by which the agent says that it cannot authenticate the host, or nil.
func keysRefusal(a *v1alpha1.NVMeVolumeAttachment) *metav1.Condition {
	c := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAuthenticated)
	if c == nil || c.Status != metav1.ConditionFalse {
		return nil
	}
	return c
}

// awaitExport returns the volume as the agent of the storage node has exported it. The volume's address may have changed
// during the wait for access, and Kubernetes keeps an answer for as long as the VolumeAttachment exists.
func (p plainVolumes) awaitExport(ctx context.Context, v v1alpha1.Slice, storageNode string) (v1alpha1.Slice, error) {
	watch := p.store.WatchVolume(v)
	defer watch.Close()
	return watch.Until(ctx, v,
		func(v v1alpha1.Slice) (bool, error) { return isExportedBy(v, storageNode), nil },
		func(v1alpha1.Slice) string { return progress.AwaitingAgent("not exported yet", storageNode) })
}

// isExportedBy reports whether the status describes an export of this storage node. A volume that has moved from a
// node that is off keeps that node's status, of an earlier generation, until the new agent writes its own.
func isExportedBy(v v1alpha1.Slice, storageNode string) bool {
	c := meta.FindStatusCondition(v.GetConditions(), v1alpha1.ConditionExported)
	if c == nil || c.Status != metav1.ConditionTrue {
		return false
	}
	return v.GetTargetNode() == storageNode && c.ObservedGeneration >= v.GetGeneration()
}

// AttachmentName returns the name of a node's attachment to a plain volume. A volume with a single writer has
// one name for all nodes, so that two attachments cannot exist. A volume that many nodes read has a single writer too
// until its journal is replayed: the first node does that alone, and keeps its attachment afterwards.
func AttachmentName(ctx context.Context, s *store.Store, v v1alpha1.Slice, nodeID string) (string, error) {
	uid := string(v1alpha1.OriginalUID(v))
	exclusive := identity.AttachmentName(uid)
	perNode := identity.SharedAttachmentName(uid, nodeID)
	switch {
	case request.SingleNode(v.GetAccessMode()):
		return exclusive, nil
	case v1alpha1.AttachesSideBySide(v):
		return perNode, nil
	case !v.GetFilesystemStatus().Recovered():
		return exclusive, nil
	}
	first, err := s.Attachments.Get(ctx, s.Client, exclusive)
	if client.IgnoreNotFound(err) != nil {
		return "", fmt.Errorf("read NVMeVolumeAttachment %s: %w", exclusive, err)
	}
	if first.Spec.NodeID == nodeID {
		return exclusive, nil
	}
	return perNode, nil
}
