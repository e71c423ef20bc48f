// Package binding says which volumes have a PersistentVolume.
package binding

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/kube/pvhandle"
)

// Grace is how long a volume may be without a PersistentVolume: external-provisioner creates one as
// soon as CreateVolume answers, and asks again while that fails.
const Grace = 15 * time.Minute

func nameIn(h handle.Handle) string {
	h.UID = ""
	return h.String()
}

// Matches reports whether one of the Handles is the volume's, or may turn out to be.
func Matches(handles []handle.Handle, s v1alpha1.Slice) bool {
	return slices.Contains(handles, model.HandleOf(s)) || len(handles) > 0 && v1alpha1.AwaitsHandle(s)
}

// Expected reports whether the volume should have a PersistentVolume by now.
func Expected(s v1alpha1.Slice, now time.Time) bool {
	return !s.IsImported() && !v1alpha1.Deleting(s) && !model.Of(s).Filling() && !now.Before(Due(s))
}

// Due is the end of the volume's Grace. For a copy that begins when it has its data.
func Due(s v1alpha1.Slice) time.Time {
	since := s.GetCreationTimestamp()
	if m, c := model.Of(s).Mirror, meta.FindStatusCondition(s.GetConditions(), v1alpha1.ConditionExported); m != nil && m.Spec.Seed != nil && c != nil {
		since = c.LastTransitionTime
	}
	return since.Add(Grace)
}

// Finder returns the handles of the PersistentVolumes that name a volume's object. Cache.Handles is one.
type Finder func(context.Context, v1alpha1.Slice) ([]handle.Handle, error)

// ListOnce returns a Finder that lists all PersistentVolumes at its first call. It is not safe for concurrent use.
func ListOnce(reader client.Reader) Finder {
	var named map[string][]handle.Handle
	return func(ctx context.Context, s v1alpha1.Slice) ([]handle.Handle, error) {
		if named == nil {
			var all corev1.PersistentVolumeList
			if err := reader.List(ctx, &all); err != nil {
				return nil, fmt.Errorf("list PersistentVolumes: %w", err)
			}
			named = map[string][]handle.Handle{}
			for i := range all.Items {
				if h, ours := pvhandle.Of(&all.Items[i]); ours {
					named[nameIn(h)] = append(named[nameIn(h)], h)
				}
			}
		}
		return named[nameIn(model.HandleOf(s))], nil
	}
}

// Missing lists the volumes that should have a PersistentVolume and have none. Callers must not modify them.
func Missing(ctx context.Context, reader client.Reader, find Finder, now time.Time) (missing []v1alpha1.Slice, err error) {
	var partitions v1alpha1.NVMePartitionList
	var pooled v1alpha1.VolumeList
	var mirrors v1alpha1.VolumeMirrorList
	for _, list := range []client.ObjectList{&partitions, &pooled, &mirrors} {
		if err := reader.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
			return nil, fmt.Errorf("list volumes: %w", err)
		}
	}
	for _, s := range (&gather.Inventory{Partitions: partitions.Items, Pooled: pooled.Items, Mirrors: mirrors.Items}).Claimable() {
		handles, err := find(ctx, s)
		if err != nil {
			return nil, err
		}
		if Expected(s, now) && !Matches(handles, s) {
			missing = append(missing, s)
		}
	}
	return missing, nil
}

// Recoverable reports whether a volume comes from a backup, has its data, and has not had a claim since. If it lacks
// a PersistentVolume, the backup tool has left that out.
func Recoverable(s v1alpha1.Slice) bool {
	return v1alpha1.AwaitsClaim(s) && (model.Of(s).Mirror != nil || s.IsCarved()) && !s.IsImported() && !v1alpha1.Deleting(s)
}
