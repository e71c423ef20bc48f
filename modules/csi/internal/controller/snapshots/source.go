package snapshots

import (
	"context"
	"errors"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/progress"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
)

// checkSource refuses a volume whose state allows no snapshot. The argument field names the volume in the request.
func checkSource(field string, source v1alpha1.Slice) error {
	kind := source.GetReference().Kind
	switch {
	case source.IsImported():
		return refusal.Newf(refusal.ErrState, "%s: Volume %s was imported, and has no snapshots", field, source.GetName())
	case v1alpha1.Deleting(source):
		return refusal.Newf(refusal.ErrState, "%s: %s %s is being deleted", field, kind, source.GetName())
	case !source.IsCarved():
		return refusal.Newf(refusal.ErrNotYet, "%s: %s %s is not created yet", field, kind, source.GetName())
	}
	if _, mirrored := source.(*v1alpha1.VolumeMirror); mirrored {
		return nil // replicasToCopy checks each replica.
	}
	return checkMedium(source)
}

// checkMedium refuses a plain volume or a replica whose drive or pool is away. It is for a snapshot that has no object yet.
//
// The refusal is final, and external-snapshotter still repeats the call. If the call waited for the medium instead,
// Kubernetes would let nobody delete the VolumeSnapshot or its PVC until the medium was back.
func checkMedium(source v1alpha1.Slice) error {
	for _, c := range source.GetConditions() {
		away := c.Reason == v1alpha1.ReasonDeviceMissing || c.Reason == v1alpha1.ReasonPoolUnavailable
		if away && c.Status == metav1.ConditionFalse {
			return refusal.Newf(refusal.ErrState, "%s %s can have no snapshot now: %s", source.GetReference().Kind, source.GetName(), progress.Condition(&c))
		}
	}
	return nil
}

// replicasToCopy returns the current replicas whose drive or pool is there. Like checkMedium, it refuses for good if there is none.
func replicasToCopy(ctx context.Context, s *store.Store, source v1alpha1.Slice) ([]v1alpha1.Slice, error) {
	current, err := s.Layout(source).ReplicasToCopy(ctx)
	if errors.Is(err, store.ErrNoReplica) {
		return nil, refusal.Newf(refusal.ErrState, "VolumeMirror %s has %w", source.GetName(), store.ErrNoReplica)
	}
	if err != nil {
		return nil, err
	}
	var present []v1alpha1.Slice
	var refusals []error
	for _, replica := range current {
		if err := checkMedium(replica); err != nil {
			refusals = append(refusals, err)
			continue
		}
		present = append(present, replica)
	}
	if len(present) == 0 {
		return nil, errors.Join(refusals...)
	}
	return present, nil
}
