package attach

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/progress"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// revoke deletes all attachments that a request is about, and then waits until they are gone.
func (at attachments) revoke(ctx context.Context, want request.Unpublish) error {
	found, cached, err := at.find(ctx, want)
	if err != nil {
		return err
	}
	watches := make([]*attachmentWatch, len(found))
	for i := range found {
		watches[i] = at.store.Attachments.Watch(found[i].Name)
		defer watches[i].Close()
		if err := at.store.Delete(ctx, &found[i]); err != nil {
			return err
		}
	}
	for i := range found {
		if err := at.awaitRevocation(ctx, watches[i], &found[i], cached); err != nil {
			return err
		}
	}
	return nil
}

// find lists the attachments that a request is about, and reports whether they come from the cache.
// Only the API server is believed that there are none.
func (at attachments) find(ctx context.Context, want request.Unpublish) (found []v1alpha1.NVMeVolumeAttachment, cached bool, err error) {
	all, err := at.store.AttachmentsOf(ctx, v1alpha1.AttachedUID(want.Volume))
	if err != nil {
		return nil, false, err
	}
	found = Matching(all, want)
	if len(found) > 0 {
		return found, true, nil
	}
	all, err = at.readCandidates(ctx, want)
	return Matching(all, want), false, err
}

// readCandidates reads from the API server the attachments that a request may be about.
func (at attachments) readCandidates(ctx context.Context, want request.Unpublish) ([]v1alpha1.NVMeVolumeAttachment, error) {
	if want.NodeID == "" {
		var list v1alpha1.NVMeVolumeAttachmentList
		if err := at.store.Live.List(ctx, &list, client.InNamespace(at.store.Namespace)); err != nil {
			return nil, fmt.Errorf("list attachments: %w", err)
		}
		return list.Items, nil
	}
	var candidates []v1alpha1.NVMeVolumeAttachment
	uid := v1alpha1.AttachedUID(want.Volume)
	for _, name := range []string{identity.AttachmentName(uid), identity.SharedAttachmentName(uid, want.NodeID)} {
		a, err := at.store.Attachments.Get(ctx, at.store.Live, name)
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("read NVMeVolumeAttachment %s: %w", name, err)
		}
		candidates = append(candidates, *a)
	}
	return candidates, nil
}

// Matching returns the attachments that a request is about.
func Matching(all []v1alpha1.NVMeVolumeAttachment, want request.Unpublish) []v1alpha1.NVMeVolumeAttachment {
	var matching []v1alpha1.NVMeVolumeAttachment
	for _, a := range all {
		ofVolume := string(a.Spec.VolumeRef.UID) == v1alpha1.AttachedUID(want.Volume)
		ofNode := want.NodeID == "" || a.Spec.NodeID == want.NodeID
		if ofVolume && ofNode {
			matching = append(matching, a)
		}
	}
	return matching
}

// awaitRevocation waits until an attachment is gone, which proves that its host is fenced. Its error says which proof is missing.
func (at attachments) awaitRevocation(ctx context.Context, watch *attachmentWatch, a *v1alpha1.NVMeVolumeAttachment, cached bool) error {
	waitCtx, cancel := store.WithAnswerMargin(ctx)
	defer cancel()
	latest, err := watch.UntilGone(waitCtx, a, cached, nil)
	if err != nil {
		return fmt.Errorf("access of node %s is not proven to be revoked (%s): %w", a.Spec.NodeID, at.missingProof(ctx, latest), err)
	}
	return nil
}

// missingProof says why an attachment is not gone: what its agent has said of the revocation, or why the agent says nothing.
func (at attachments) missingProof(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment) string {
	if a.IsClient() {
		return progress.Client(a)
	}
	said := fmt.Sprintf("distort-agent on %s has not said that it drained and removed the export", a.Spec.TargetNode)
	if c := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAccessReady); c != nil {
		if c.Reason == v1alpha1.ReasonStorageNodeSilent {
			return progress.Condition(c)
		}
		if c.Reason == v1alpha1.ReasonRevoking || c.Reason == v1alpha1.ReasonRevoked {
			said = progress.Condition(c)
		}
	}
	var node v1alpha1.RDMAStorageNode
	if err := at.store.Live.Get(ctx, types.NamespacedName{Name: a.Spec.TargetNode}, &node); err != nil {
		return said
	}
	ready := meta.FindStatusCondition(node.Status.Conditions, v1alpha1.ConditionReady)
	if ready == nil || ready.Status == metav1.ConditionTrue {
		return said
	}
	since := ready.LastTransitionTime.UTC().Format(time.RFC3339)
	return fmt.Sprintf("%s; storage node %s is not ready since %s: %s: %s", said, a.Spec.TargetNode, since, ready.Reason, ready.Message)
}
