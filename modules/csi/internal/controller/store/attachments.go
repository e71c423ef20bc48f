package store

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
)

// AttachmentsOf lists a volume's attachments from the cache, ordered by name.
func (s *Store) AttachmentsOf(ctx context.Context, volumeUID string) ([]v1alpha1.NVMeVolumeAttachment, error) {
	var list v1alpha1.NVMeVolumeAttachmentList
	if err := s.Client.List(ctx, &list, client.InNamespace(s.Namespace), client.MatchingFields{indexVolumeUID: volumeUID}); err != nil {
		return nil, fmt.Errorf("list attachments of volume %s: %w", volumeUID, err)
	}
	slices.SortFunc(list.Items, func(a, b v1alpha1.NVMeVolumeAttachment) int { return strings.Compare(a.Name, b.Name) })
	return list.Items, nil
}

// ClientsOf lists the attachments of a shared volume's clients. A volume that is not shared has none.
func (s *Store) ClientsOf(ctx context.Context, volume handle.Handle) ([]v1alpha1.NVMeVolumeAttachment, error) {
	return s.AttachmentsOf(ctx, identity.SharedUID(volume.UID))
}

// CountVolumesOn returns how many volumes are attached to a node. The replicas of one volume count once.
func (s *Store) CountVolumesOn(ctx context.Context, nodeID string) (int, error) {
	var list v1alpha1.NVMeVolumeAttachmentList
	err := s.Client.List(ctx, &list, client.InNamespace(s.Namespace), client.MatchingFields{indexNodeID: nodeID}, client.UnsafeDisableDeepCopy)
	if err != nil {
		return 0, fmt.Errorf("list attachments of node %s: %w", nodeID, err)
	}
	attached := map[string]bool{}
	for _, a := range list.Items {
		attached[cmp.Or(a.Annotations[v1alpha1.ReplicaOfAnnotation], a.Name)] = true
	}
	return len(attached), nil
}

// DeleteUnchangedAttachment confirms and requests the deletion of an attachment, unless it has changed since it was read.
func (s *Store) DeleteUnchangedAttachment(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment) error {
	unchanged := client.Preconditions{UID: new(a.UID)}
	// The confirmation of a protected attachment compares the version, and changes it.
	if !v1alpha1.DeletionProtected(a) {
		unchanged.ResourceVersion = new(a.ResourceVersion)
	}
	err := s.protection.Confirm(ctx, a, client.MergeFromWithOptimisticLock{})
	if err == nil {
		err = s.Client.Delete(ctx, a.DeepCopy(), unchanged)
	}
	if apierrors.IsConflict(err) {
		return refusal.Newf(refusal.ErrBusy, "NVMeVolumeAttachment %s of node %s has just changed", a.Name, a.Spec.NodeID)
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("take the volume from node %s: %w", a.Spec.NodeID, err)
	}
	return nil
}

// NodesOf returns the node of each attachment.
func NodesOf(attachments []v1alpha1.NVMeVolumeAttachment) []string {
	var nodes []string
	for i := range attachments {
		nodes = append(nodes, attachments[i].Spec.NodeID)
	}
	return nodes
}
