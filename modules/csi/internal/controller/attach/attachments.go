package attach

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/progress"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
)

type attachmentWatch = store.Watch[*v1alpha1.NVMeVolumeAttachment]

// attachments creates and deletes the NVMeVolumeAttachments of plain volumes and of the clients of shared volumes.
type attachments struct {
	store     *store.Store
	admission admission
}

// wantedAttachment describes the attachment that a call needs.
type wantedAttachment struct {
	volume v1alpha1.Slice
	node   *store.Node
	// ref and target say what the node is attached to, and who admits it: a storage node or an NFS server.
	ref    v1alpha1.VolumeReference
	target string
	// complete adds to a new attachment what its transport needs. It refuses a node that cannot have the volume.
	complete func(*v1alpha1.NVMeVolumeAttachmentSpec) error
}

// getOrCreate returns the node's attachment. If another attachment has the name and is being revoked
// or may be taken over, getOrCreate waits until that attachment is gone.
func (at attachments) getOrCreate(ctx context.Context, watch *attachmentWatch, want wantedAttachment) (*v1alpha1.NVMeVolumeAttachment, error) {
	build := func() (*v1alpha1.NVMeVolumeAttachment, error) { return at.build(ctx, want) }
	for {
		a, cached, err := watch.GetOrCreateOnce(ctx, build)
		if err != nil {
			return nil, err
		}
		usable, err := at.useOrEvict(ctx, a, want)
		if err != nil {
			return nil, err
		}
		if usable {
			return a, nil
		}
		if err := at.awaitRevocation(ctx, watch, a, cached); err != nil {
			return nil, err
		}
	}
}

func (at attachments) build(ctx context.Context, want wantedAttachment) (*v1alpha1.NVMeVolumeAttachment, error) {
	if err := at.admission.checkSlot(ctx, want.node); err != nil {
		return nil, err
	}
	a := &v1alpha1.NVMeVolumeAttachment{
		ObjectMeta: metav1.ObjectMeta{Finalizers: []string{v1alpha1.AccessFinalizer}},
		Spec: v1alpha1.NVMeVolumeAttachmentSpec{
			VolumeRef:  want.ref,
			TargetNode: want.target,
			NodeID:     want.node.ID,
			HostNQN:    identity.HostNQN(want.node.ID),
		},
	}
	if err := want.complete(&a.Spec); err != nil {
		return nil, err
	}
	a.SetIOLimits(v1alpha1.IOLimitsOf(want.volume))
	a.Spec.AttachmentID = at.admission.newID()
	v1alpha1.CreateFor(a, want.volume)
	return a, nil
}

// useOrEvict reports whether an attachment is the wanted one. If it returns false without an error, the attachment is being deleted.
func (at attachments) useOrEvict(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, want wantedAttachment) (usable bool, err error) {
	key := client.ObjectKeyFromObject(a)
	if a.Spec.VolumeRef.UID != want.ref.UID {
		return false, refusal.Newf(refusal.ErrFailed, "NVMeVolumeAttachment %s is of volume %s", key, a.Spec.VolumeRef.UID)
	}
	if a.Annotations[v1alpha1.ReplicaOfAnnotation] != "" {
		return false, refusal.Newf(refusal.ErrBusy, "NVMeVolumeAttachment %s belongs to a VolumeMirror", key)
	}
	if v1alpha1.Predates(a, want.volume) {
		// distort-manager deletes the attachment, and distort-agent fences its host.
		return false, nil
	}
	if a.Spec.NodeID == want.node.ID {
		return !v1alpha1.Deleting(a), nil
	}
	if v1alpha1.Deleting(a) {
		return false, refusal.Newf(refusal.ErrState, "access of node %s is still being revoked (%s)", a.Spec.NodeID, progress.Attachment(a))
	}
	err = at.takeOver(ctx, a)
	if err != nil && want.volume.GetAccessMode() == v1alpha1.ReadOnlyMany {
		return false, fmt.Errorf("the first node that reads the volume replays its journal, alone: %w", err)
	}
	return false, err
}

// takeOver requests the deletion of another node's attachment if an administrator has permitted that with the
// annotation force-detach-node on exactly this attachment. Otherwise it refuses and names the holder. The permission
// only skips the wait for Kubernetes to detach the holder. distort-agent still fences the holder first.
//
// The out-of-service taint needs no takeover: Kubernetes detaches the volumes of such a node itself,
// and an unpublish is a fence.
func (at attachments) takeOver(ctx context.Context, held *v1alpha1.NVMeVolumeAttachment) error {
	holder := held.Spec.NodeID
	permitted := held.Annotations[v1alpha1.ForceDetachAnnotation]
	if permitted == "" {
		return refusal.Newf(refusal.ErrState, "the volume is published to node %s (NVMeVolumeAttachment %s)", holder, held.Name)
	}
	if permitted != holder {
		return refusal.Newf(refusal.ErrState, "the volume is published to node %s (NVMeVolumeAttachment %s); its annotation %s is for node %q",
			holder, held.Name, v1alpha1.ForceDetachAnnotation, permitted)
	}
	if err := at.store.DeleteUnchangedAttachment(ctx, held); err != nil {
		return err
	}
	log.FromContext(ctx).Info("volume is taken over", "attachment", held.Name, "attachmentID", held.Spec.AttachmentID, "holder", holder)
	return nil
}

// checkNotWithdrawn ends the wait for an attachment that is being deleted.
func checkNotWithdrawn(a *v1alpha1.NVMeVolumeAttachment) error {
	if v1alpha1.Deleting(a) {
		return refusal.Newf(refusal.ErrBusy, "NVMeVolumeAttachment %s is being withdrawn", a.Name)
	}
	return nil
}

// isGranted reports whether the target admits the host of an attachment.
func isGranted(a *v1alpha1.NVMeVolumeAttachment) (bool, error) {
	c := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAccessReady)
	// A status of an earlier attachment ID says nothing about this one.
	if c == nil || a.Status.ObservedAttachmentID != a.Spec.AttachmentID {
		return false, nil
	}
	if c.Reason == v1alpha1.ReasonVolumeMismatch {
		return false, refusal.Newf(refusal.ErrFailed, "%s", progress.Condition(c))
	}
	// Only the node can accept a lost write cache, which it does when it stages the volume.
	return c.Status == metav1.ConditionTrue || c.Reason == v1alpha1.ReasonWriteCacheLost, nil
}
