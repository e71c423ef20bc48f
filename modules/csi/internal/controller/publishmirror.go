package controller

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/errortext"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/await"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
	"github.com/distort-io/distort/modules/csi/internal/telemetry"
)

// publishedTo returns the holder that has the mirror for its pods, or nil.
func publishedTo(m *v1alpha1.VolumeMirror) *v1alpha1.MirrorHolder {
	if m != nil && m.Status.Holder != nil && m.Status.Holder.Published {
		return m.Status.Holder
	}
	return nil
}

// publishMirror makes the node the holder or the second node. It waits until distort-manager has attached the replicas to a holder.
func (s *Server) publishMirror(ctx context.Context, want request.Publish, node *registeredNode) (map[string]string, error) {
	if !node.mirrors || want.Volume.Kind != handle.VolumeMirror && !node.migrates {
		return nil, refusef(errState, "node %s cannot use volumes that are replicated or were migrated: it needs the kernel modules dm-mirror, dm-multipath and dm-round-robin, "+
			"and a plugin as new as the controller", node.NodeID)
	}
	m, err := s.hold(ctx, want.Volume, node)
	if err != nil {
		return nil, err
	}
	holder := *model.Of(m).User(node.NodeID)
	if model.Of(m).SecondNode == nil { // otherwise the two may change places at any time, and the stage waits for that
		if m, err = s.awaitReplicas(ctx, m); err != nil {
			return nil, err
		}
	}
	c := publishcontext.Context{
		HostNQN: identity.HostNQN(holder.NodeID), AttachmentID: holder.ID, Traceparent: tracing.Traceparent(m),
		Attachment:     formatonce.AttachmentRef{Namespace: s.namespace, Name: m.Name, UID: holder.ID, Mirror: true},
		FilesystemUUID: identity.FilesystemUUID(want.Volume.UID), Recorded: recorded(m.Status.Filesystem), Encrypted: v1alpha1.SecurityOf(m).Encrypted,
	}
	c.Zeroed = m.IsZeroed() && !c.Encrypted
	return encode(c, m, want.Access)
}

// awaitReplicas waits until the holder is admitted to them.
func (s *Server) awaitReplicas(ctx context.Context, m *v1alpha1.VolumeMirror) (*v1alpha1.VolumeMirror, error) {
	holder, seen := *m.Status.Holder, false
	return s.awaitMirror(ctx, m, func(now *v1alpha1.VolumeMirror) (bool, error) {
		if h := now.Status.Holder; h != nil && *h == holder {
			seen = true
			return admitted(now), nil
		} else if seen {
			return false, refusef(errBusy, "the access of node %s is being withdrawn", holder.NodeID)
		}
		return false, nil // the cache is behind
	})
}

// admitted reports whether the holder can reach a current replica, and each of the others unless that is away.
func admitted(m *v1alpha1.VolumeMirror) bool {
	current := m.Status.In(v1alpha1.ReplicaCurrent)
	return slices.ContainsFunc(current, func(r *v1alpha1.Replica) bool { return r.Granted }) &&
		!slices.ContainsFunc(current, func(r *v1alpha1.Replica) bool { return !r.Granted && r.AwaySince == nil })
}

// hold returns the mirror with the node as its holder or as its second node.
func (s *Server) hold(ctx context.Context, volume handle.Handle, node *registeredNode) (*v1alpha1.VolumeMirror, error) {
	for {
		m, err := readMirror(ctx, s.live, volume)
		if err != nil {
			return nil, err
		}
		if m == nil {
			return nil, await.ErrVanished
		}
		users := model.Of(m)
		own, forced := users.User(node.NodeID), users.User(m.Annotations[v1alpha1.ForceDetachAnnotation])
		takesTwo := m.GetAccessMode() == v1alpha1.ReadWriteMany
		switch h := users.Holder; {
		case own.Stays():
			return m, nil
		case takesTwo && !node.relays:
			err = refusef(errState, "node %s cannot use replicated volumes with ReadWriteMany: it needs a plugin as new as the controller", node.NodeID)
		case own != nil:
			err = s.release(ctx, m, own)
		case forced != nil:
			err = s.release(ctx, m, forced)
		case h == nil:
			err = s.becomeHolder(ctx, m, node)
		case takesTwo:
			err = secondNodes{s}.add(ctx, m, node)
		case h.Releasing:
			err = refusef(errState, "access of node %s is still being revoked (%s)", h.NodeID, mirrorAccess(m))
		default:
			err = refusef(errState, "the volume is published to node %s (VolumeMirror %s)", h.NodeID, m.Name)
		}
		if err != nil && !apierrors.IsConflict(err) {
			return nil, err
		}
	}
}

// becomeHolder takes the volume at once from a node that only rebuilds it, which writes to no current replica.
func (s *Server) becomeHolder(ctx context.Context, m *v1alpha1.VolumeMirror, node *registeredNode) error {
	holder, err := s.newUser(ctx, m, node)
	if err != nil {
		return err
	}
	return s.setHolder(ctx, m, holder)
}

// newUser returns the node as a holder or a second node, and prepares the mirror's annotations for it.
func (s *Server) newUser(ctx context.Context, m *v1alpha1.VolumeMirror, node *registeredNode) (v1alpha1.MirrorHolder, error) {
	terms := newAttachment()
	if err := errors.Join(s.hasSlot(ctx, node), s.askForKeys(terms, m, node)); err != nil {
		return v1alpha1.MirrorHolder{}, err
	}
	user := v1alpha1.MirrorHolder{
		NodeID: node.NodeID, ID: s.newAttachmentID(), Published: true, Authentication: terms.Spec.Authentication, HostPublicKey: terms.Spec.HostPublicKey,
	}
	return user, s.annotateFor(ctx, m, user.ID)
}

// annotateFor prepares the annotations for the next holder. A permission to force a detach was for one holder, and
// must not end a later one on the same node.
func (s *Server) annotateFor(ctx context.Context, m *v1alpha1.VolumeMirror, holder string) error {
	if _, forced := m.Annotations[v1alpha1.ForceDetachAnnotation]; !forced && telemetry.ID(ctx) == "" {
		return nil
	}
	base := m.DeepCopy()
	delete(m.Annotations, v1alpha1.ForceDetachAnnotation)
	telemetry.MarkPhase(ctx, m, tracing.Attach(holder))
	if err := s.client.Patch(ctx, m, client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("annotate VolumeMirror %s for its next holder: %w", m.Name, err)
	}
	return nil
}

func (s *Server) setHolder(ctx context.Context, m *v1alpha1.VolumeMirror, h v1alpha1.MirrorHolder) error {
	base := m.DeepCopy()
	m.SetHolder(&h, time.Now())
	m.Status.LastStageFailure, m.Status.LastStageWarning = nil, nil
	if err := s.client.Status().Patch(ctx, m, client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("change the holder of VolumeMirror %s: %w", m.Name, err)
	}
	return nil
}

// release waits until one of the mirror's users is fenced.
func (s *Server) release(ctx context.Context, m *v1alpha1.VolumeMirror, user *v1alpha1.MirrorHolder) error {
	if user == m.Status.Holder {
		return s.releaseHolder(ctx, m)
	}
	return secondNodes{s}.release(ctx, m)
}

// releaseHolder waits until the holder is gone. distort-manager removes it when it is fenced on every current replica.
func (s *Server) releaseHolder(ctx context.Context, m *v1alpha1.VolumeMirror) error {
	holder := *m.Status.Holder
	if holder.Stays() {
		holder.Releasing, holder.Yields = true, false
		if err := s.setHolder(ctx, m, holder); err != nil {
			return err
		}
	}
	// A cache that is behind may not even show the holder yet, so only the API server is believed that it is gone.
	_, err := s.awaitMirror(ctx, m, func(cached *v1alpha1.VolumeMirror) (bool, error) {
		is := func(h *v1alpha1.MirrorHolder) bool { return h != nil && h.ID == holder.ID }
		if is(cached.Status.Holder) {
			return false, nil
		}
		now, err := readMirror(ctx, s.live, m.VolumeHandle())
		return err == nil && !is(publishedTo(now)), err
	})
	if err != nil && !errors.Is(err, await.ErrVanished) {
		return fmt.Errorf("access of node %s is not proven to be revoked: %w", holder.NodeID, err)
	}
	return nil
}

func (s *Server) unpublishMirror(ctx context.Context, want request.Unpublish) error {
	for {
		m, err := readMirror(ctx, s.live, want.Volume)
		if m == nil {
			return err
		}
		users := model.Of(m)
		user := users.User(want.NodeID)
		if want.NodeID == "" {
			user = cmp.Or(users.Holder, users.SecondNode)
		}
		if user == nil {
			return nil
		}
		err = s.release(ctx, m, user)
		anotherIsLeft := err == nil && want.NodeID == ""
		if !anotherIsLeft && !apierrors.IsConflict(err) {
			return err
		}
	}
}

// awaitMirror waits for a state of the mirror, and says in time what is missing.
func (s *Server) awaitMirror(ctx context.Context, latest *v1alpha1.VolumeMirror, done func(*v1alpha1.VolumeMirror) (bool, error)) (*v1alpha1.VolumeMirror, error) {
	ctx, cancel := withAnswerMargin(ctx)
	defer cancel()
	_, err := s.family(v1alpha1.KindVolumeMirror).volumes.WaitFor(ctx, client.ObjectKeyFromObject(latest), await.Present(latest.UID, func(v v1alpha1.Slice) (bool, error) {
		latest = model.Of(v).Mirror
		return done(latest)
	}))
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("%s: %w", mirrorAccess(latest), err)
	}
	return latest, err
}

// mirrorAccess says what a change of the holder waits for.
func mirrorAccess(m *v1alpha1.VolumeMirror) string {
	for _, kind := range []string{v1alpha1.ConditionExported, v1alpha1.ConditionAccessReady} {
		if meta.IsStatusConditionFalse(m.Status.Conditions, kind) {
			return describe(meta.FindStatusCondition(m.Status.Conditions, kind))
		}
	}
	return "no answer yet " + errortext.AwaitsManager
}
