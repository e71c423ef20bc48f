// Package objects reads this node's volumes, snapshots and attachments from the agent's cache.
package objects

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Volumes lists all volumes of this node without copying them; callers must not modify them.
func Volumes(ctx context.Context, cache client.Reader, which ...client.ListOption) ([]v1alpha1.Slice, error) {
	which = append(which, client.UnsafeDisableDeepCopy)
	var partitions v1alpha1.NVMePartitionList
	if err := cache.List(ctx, &partitions, which...); err != nil {
		return nil, fmt.Errorf("list partitions of this node: %w", err)
	}
	var volumes v1alpha1.VolumeList
	if err := cache.List(ctx, &volumes, which...); err != nil {
		return nil, fmt.Errorf("list volumes of this node: %w", err)
	}
	var out []v1alpha1.Slice
	for i := range partitions.Items {
		out = append(out, &partitions.Items[i])
	}
	for i := range volumes.Items {
		out = append(out, &volumes.Items[i])
	}
	return out, nil
}

// Name identifies the volume in messages.
func Name(s v1alpha1.Slice) string {
	ref := s.GetReference()
	if ref.Namespace == "" {
		return string(ref.Kind) + " " + ref.Name
	}
	return string(ref.Kind) + " " + ref.Namespace + "/" + ref.Name
}

// Attachments returns all attachments of the volume that this node is the target
// of, live and deleting, by name.
func Attachments(ctx context.Context, cache client.Reader, volume types.UID) ([]v1alpha1.NVMeVolumeAttachment, error) {
	var list v1alpha1.NVMeVolumeAttachmentList
	if err := cache.List(ctx, &list, client.MatchingFields{attachmentsByVolume: string(volume)}); err != nil {
		return nil, fmt.Errorf("list attachments of volume %s: %w", volume, err)
	}
	slices.SortFunc(list.Items, byName)
	return list.Items, nil
}

// AttachmentsByVolume is Attachments for all volumes. They share memory with the cache, and must not be changed.
func AttachmentsByVolume(ctx context.Context, cache client.Reader) (map[types.UID][]v1alpha1.NVMeVolumeAttachment, error) {
	var list v1alpha1.NVMeVolumeAttachmentList
	if err := cache.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list attachments of this node's volumes: %w", err)
	}
	all := make(map[types.UID][]v1alpha1.NVMeVolumeAttachment, len(list.Items))
	for _, a := range list.Items {
		of := append(all[a.Spec.VolumeRef.UID], a)
		slices.SortFunc(of, byName)
		all[a.Spec.VolumeRef.UID] = of
	}
	return all, nil
}

func byName(a, b v1alpha1.NVMeVolumeAttachment) int {
	return slices.Compare([]string{a.Namespace, a.Name}, []string{b.Namespace, b.Name})
}

// Refers reports whether the attachment is one of exactly this volume, by UID.
func Refers(a *v1alpha1.NVMeVolumeAttachment, s v1alpha1.Slice) bool {
	return a.Spec.VolumeRef == s.GetReference()
}

// KnownDrives answers where the objects of the node's drives say that they are
// (spdkdrive.Config.Known).
func KnownDrives(cache client.Reader) func(context.Context) (map[string]string, error) {
	return func(ctx context.Context) (map[string]string, error) {
		var all v1alpha1.NVMeDeviceList
		if err := cache.List(ctx, &all); err != nil {
			return nil, fmt.Errorf("list drives of this node: %w", err)
		}
		out := map[string]string{}
		for _, d := range all.Items {
			out[d.Spec.SerialNumber] = d.Spec.PCIAddress
		}
		return out, nil
	}
}
