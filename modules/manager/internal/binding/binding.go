// Package binding says which volumes have a PersistentVolume.
package binding

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/gather"
)

// Grace is how long a volume may be without a PersistentVolume: external-provisioner creates one as
// soon as CreateVolume answers, and asks again while that fails.
const Grace = 15 * time.Minute

// byName indexes PersistentVolumes by the object that their handle names, whatever its UID.
const byName = "spec.csi.volumeHandle.name"

func nameIn(h handle.Handle) string {
	h.UID = ""
	return h.String()
}

// HandleOf is the handle of a PersistentVolume; false for one of another driver.
func HandleOf(pv *corev1.PersistentVolume) (handle.Handle, bool) {
	if csi := pv.Spec.CSI; csi != nil && csi.Driver == v1alpha1.DriverName {
		h, err := handle.Parse(csi.VolumeHandle)
		return h, err == nil
	}
	return handle.Handle{}, false
}

// Index prepares a cache for Handles.
func Index(ctx context.Context, cache client.FieldIndexer) error {
	return cache.IndexField(ctx, &corev1.PersistentVolume{}, byName, func(o client.Object) []string {
		if h, ours := HandleOf(o.(*corev1.PersistentVolume)); ours {
			return []string{nameIn(h)}
		}
		return nil
	})
}

// Handles are those of the PersistentVolumes that name the volume's object.
func Handles(ctx context.Context, cache client.Reader, s v1alpha1.Slice) (all []handle.Handle, err error) {
	volumes, err := naming(ctx, cache, s)
	for i := range volumes {
		h, _ := HandleOf(&volumes[i])
		all = append(all, h)
	}
	return all, err
}

// Claims are those that are bound to the volume.
func Claims(ctx context.Context, cache client.Reader, s v1alpha1.Slice) (all []*corev1.ObjectReference, err error) {
	volumes, err := naming(ctx, cache, s)
	for i := range volumes {
		if h, _ := HandleOf(&volumes[i]); h == v1alpha1.HandleOf(s) && volumes[i].Spec.ClaimRef != nil {
			all = append(all, volumes[i].Spec.ClaimRef.DeepCopy())
		}
	}
	return all, err
}

func naming(ctx context.Context, cache client.Reader, s v1alpha1.Slice) ([]corev1.PersistentVolume, error) {
	var list corev1.PersistentVolumeList
	if err := cache.List(ctx, &list, client.MatchingFields{byName: nameIn(v1alpha1.HandleOf(s))}, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list the PersistentVolumes of %s: %w", s.GetName(), err)
	}
	return list.Items, nil
}

// Matches reports whether one of the Handles is the volume's, or may turn out to be.
func Matches(handles []handle.Handle, s v1alpha1.Slice) bool {
	return slices.Contains(handles, v1alpha1.HandleOf(s)) || len(handles) > 0 && v1alpha1.AwaitsHandle(s)
}

// Expected reports whether the volume should have a PersistentVolume by now.
func Expected(s v1alpha1.Slice, now time.Time) bool {
	return !s.IsImported() && !v1alpha1.Deleting(s) && now.Sub(s.GetCreationTimestamp().Time) >= Grace
}

// Missing lists the volumes that should have a PersistentVolume and have none. It needs no index, and
// callers must not modify them.
func Missing(ctx context.Context, reader client.Reader, now time.Time) ([]v1alpha1.Slice, error) {
	var persistent corev1.PersistentVolumeList
	var partitions v1alpha1.NVMePartitionList
	var pooled v1alpha1.VolumeList
	for _, list := range []client.ObjectList{&partitions, &pooled, &persistent} {
		if err := reader.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
			return nil, fmt.Errorf("list volumes and PersistentVolumes: %w", err)
		}
	}
	named := map[string][]handle.Handle{}
	for i := range persistent.Items {
		if h, ours := HandleOf(&persistent.Items[i]); ours {
			named[nameIn(h)] = append(named[nameIn(h)], h)
		}
	}
	var missing []v1alpha1.Slice
	for _, s := range (&gather.Inventory{Partitions: partitions.Items, Pooled: pooled.Items}).Slices() {
		if Expected(s, now) && !Matches(named[nameIn(v1alpha1.HandleOf(s))], s) {
			missing = append(missing, s)
		}
	}
	return missing, nil
}
