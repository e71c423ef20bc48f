package attach

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/await"
	"github.com/distort-io/distort/modules/csi/internal/controller/progress"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
	"github.com/distort-io/distort/modules/csi/internal/telemetry"
)

// mirroredVolumes records the users of a mirror in its status: the holder, and with ReadWriteMany a second node.
// distort-manager attaches the replicas to the holder.
type mirroredVolumes struct {
	store     *store.Store
	admission admission
}

// publish makes the node the holder or the second node.
func (mv mirroredVolumes) publish(ctx context.Context, want request.Publish, node *store.Node) (map[string]string, error) {
	if !canMirror(node, want.Volume) {
		return nil, refusal.Newf(refusal.ErrState, "node %s cannot use volumes that are replicated or were migrated: "+
			"it needs the kernel modules dm-mirror, dm-multipath and dm-round-robin, and a plugin as new as the controller", node.ID)
	}
	m, err := mv.ensureUser(ctx, want.Volume, node)
	if err != nil {
		return nil, err
	}
	user := *model.Of(m).User(node.ID)
	// A holder and a second node may change places at any time, so with two nodes it is the stage that waits.
	if m.Status.SecondNode == nil {
		m, err = mv.awaitReplicas(ctx, m)
		if err != nil {
			return nil, err
		}
	}
	c := publishcontext.Context{
		HostNQN:        identity.HostNQN(user.NodeID),
		AttachmentID:   user.ID,
		Traceparent:    tracing.Traceparent(m),
		Attachment:     formatonce.AttachmentRef{Namespace: mv.store.Namespace, Name: m.Name, UID: user.ID, Mirror: true},
		FilesystemUUID: identity.FilesystemUUID(want.Volume.UID),
		Recorded:       store.FormatRecord(m.Status.Filesystem),
		Encrypted:      v1alpha1.SecurityOf(m).Encrypted,
		Zeroed:         readsAsZeros(m),
	}
	return encodeContext(c, m, want.Access)
}

// canMirror reports whether a node can use a mirror by this handle. The handle of a plain volume means that the mirror was added later.
func canMirror(node *store.Node, volume handle.Handle) bool {
	if volume.Kind == handle.VolumeMirror {
		return node.Mirrors
	}
	return node.Mirrors && node.Migrates
}

// ensureUser returns the mirror with the node as its holder or as its second node.
func (mv mirroredVolumes) ensureUser(ctx context.Context, volume handle.Handle, node *store.Node) (*v1alpha1.VolumeMirror, error) {
	for {
		m, err := store.ReadMirror(ctx, mv.store.Live, volume)
		if err != nil {
			return nil, err
		}
		if m == nil {
			return nil, await.ErrVanished
		}
		if model.Of(m).User(node.ID).Stays() {
			return m, nil
		}
		err = mv.stepTowardsUser(ctx, m, node)
		if err != nil && !apierrors.IsConflict(err) {
			return nil, err
		}
	}
}

// stepTowardsUser adds the node to the mirror's users, or releases one user that is in its way.
func (mv mirroredVolumes) stepTowardsUser(ctx context.Context, m *v1alpha1.VolumeMirror, node *store.Node) error {
	volume := model.Of(m)
	takesTwo := m.GetAccessMode() == v1alpha1.ReadWriteMany
	if takesTwo && !node.Relays {
		return refusal.Newf(refusal.ErrState, "node %s cannot use replicated volumes with ReadWriteMany: it needs a plugin as new as the controller", node.ID)
	}
	if leaving := volume.User(node.ID); leaving != nil {
		return mv.release(ctx, m, leaving)
	}
	if forced := volume.User(m.Annotations[v1alpha1.ForceDetachAnnotation]); forced != nil {
		return mv.release(ctx, m, forced)
	}
	switch {
	case volume.Holder == nil:
		return mv.addHolder(ctx, m, node)
	case takesTwo:
		return mv.addSecondNode(ctx, m, node)
	case volume.Holder.Releasing:
		return errHolderLeaves(m)
	default:
		return refusal.Newf(refusal.ErrState, "the volume is published to node %s (VolumeMirror %s)", volume.Holder.NodeID, m.Name)
	}
}

func errHolderLeaves(m *v1alpha1.VolumeMirror) error {
	return refusal.Newf(refusal.ErrState, "access of node %s is still being revoked (%s)", m.Status.Holder.NodeID, progress.Mirror(m))
}

// newUser returns the node as a holder or a second node, and prepares the mirror's annotations for it.
func (mv mirroredVolumes) newUser(ctx context.Context, m *v1alpha1.VolumeMirror, node *store.Node) (v1alpha1.MirrorHolder, error) {
	keys := mv.admission.credentialsFor(m, node)
	if err := errors.Join(mv.admission.checkSlot(ctx, node), keys.check(node)); err != nil {
		return v1alpha1.MirrorHolder{}, err
	}
	user := v1alpha1.MirrorHolder{
		NodeID:         node.ID,
		ID:             mv.admission.newID(),
		Published:      true,
		Authentication: keys.authentication,
		HostPublicKey:  keys.hostKey,
	}
	return user, mv.annotateForUser(ctx, m, user.ID)
}

// annotateForUser records the trace of the next user, and removes a permission to force a detach.
// That permission was for one user, and must not end a later one on the same node.
func (mv mirroredVolumes) annotateForUser(ctx context.Context, m *v1alpha1.VolumeMirror, userID string) error {
	_, forced := m.Annotations[v1alpha1.ForceDetachAnnotation]
	traced := telemetry.ID(ctx) != ""
	if !forced && !traced {
		return nil
	}
	base := m.DeepCopy()
	delete(m.Annotations, v1alpha1.ForceDetachAnnotation)
	telemetry.MarkPhase(ctx, m, tracing.Attach(userID))
	if err := mv.store.Client.Patch(ctx, m, store.PatchFrom(base)); err != nil {
		return fmt.Errorf("annotate VolumeMirror %s for its next holder: %w", m.Name, err)
	}
	return nil
}

// unpublish releases the node of the request, or else all users.
func (mv mirroredVolumes) unpublish(ctx context.Context, want request.Unpublish) error {
	allNodes := want.NodeID == ""
	for {
		m, err := store.ReadMirror(ctx, mv.store.Live, want.Volume)
		if err != nil || m == nil {
			return err
		}
		volume := model.Of(m)
		user := volume.User(want.NodeID)
		if allNodes {
			user = cmp.Or(volume.Holder, volume.SecondNode)
		}
		if user == nil {
			return nil
		}
		err = mv.release(ctx, m, user)
		if apierrors.IsConflict(err) {
			continue
		}
		if err != nil || !allNodes {
			return err
		}
	}
}

// release waits until one of the mirror's users is fenced. The argument user points into the mirror's status.
func (mv mirroredVolumes) release(ctx context.Context, m *v1alpha1.VolumeMirror, user *v1alpha1.MirrorHolder) error {
	if user == m.Status.Holder {
		return mv.releaseHolder(ctx, m)
	}
	return mv.releaseSecondNode(ctx, m)
}
