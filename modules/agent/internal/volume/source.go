package volume

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Why nothing can be made of a volume or snapshot.
var (
	// ErrSourceGone: it is not on this node, and will not be.
	ErrSourceGone = errors.New("source is gone")
	// ErrSourceNotReady: it is not made yet.
	ErrSourceNotReady = errors.New("source is not ready")
)

// Source is what a volume is made of: a snapshot, or another volume of its kind.
type Source struct {
	Snapshot *v1alpha1.Snapshot
	Volume   v1alpha1.Slice
	// Filesystem is the format record that the volume begins with; nil when there is
	// none. What it says was on the medium when it was read.
	Filesystem *v1alpha1.FilesystemStatus
}

// SourceOf reads what a volume that has a source is made of. Errors: ErrSourceGone,
// ErrSourceNotReady.
func SourceOf(ctx context.Context, cache client.Reader, s v1alpha1.Slice) (from Source, err error) {
	var record *v1alpha1.FilesystemStatus
	switch ref := s.GetSource(); {
	case ref.Snapshot != nil:
		if from.Snapshot, err = taken(ctx, cache, *ref.Snapshot); err == nil {
			record = from.Snapshot.Status.Filesystem
		}
	case ref.Volume.Kind != s.GetReference().Kind:
		err = fmt.Errorf("%w: %s cannot be a copy of %s %s", ErrSourceGone, Name(s), ref.Volume.Kind, ref.Volume.Name)
	default:
		if from.Volume, err = Made(ctx, cache, *ref.Volume); err == nil {
			record, err = Formatted(ctx, cache, from.Volume)
		}
	}
	if from.Filesystem = record.DeepCopy(); record != nil {
		from.Filesystem.RecoveredAt = nil // that is the source's
	}
	return from, err
}

// Made reads a volume that is carved, in the life that is meant. Errors: ErrSourceGone,
// ErrSourceNotReady.
func Made(ctx context.Context, cache client.Reader, ref v1alpha1.VolumeReference) (v1alpha1.Slice, error) {
	s := v1alpha1.NewSlice(ref.Kind)
	switch err := cache.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, s); {
	case apierrors.IsNotFound(err), err == nil && s.GetUID() != ref.UID:
		return nil, fmt.Errorf("%w: this node has no %s %s with UID %s", ErrSourceGone, ref.Kind, ref.Name, ref.UID)
	case err != nil:
		return nil, fmt.Errorf("read %s %s: %w", ref.Kind, ref.Name, err)
	case !s.IsCarved():
		return nil, fmt.Errorf("%w: %s is not made yet", ErrSourceNotReady, Name(s))
	}
	return s, nil
}

// taken is Made for a snapshot.
func taken(ctx context.Context, cache client.Reader, ref v1alpha1.SnapshotReference) (*v1alpha1.Snapshot, error) {
	s := &v1alpha1.Snapshot{}
	switch err := cache.Get(ctx, client.ObjectKey{Name: ref.Name}, s); {
	case apierrors.IsNotFound(err), err == nil && s.UID != ref.UID:
		return nil, fmt.Errorf("%w: this node has no Snapshot %s with UID %s", ErrSourceGone, ref.Name, ref.UID)
	case err != nil:
		return nil, fmt.Errorf("read Snapshot %s: %w", ref.Name, err)
	case s.Status.BackendGUID == "" && s.DeletionTimestamp != nil:
		return nil, fmt.Errorf("%w: Snapshot %s goes without having been taken", ErrSourceGone, ref.Name)
	case s.Status.BackendGUID == "":
		return nil, fmt.Errorf("%w: Snapshot %s is not taken yet", ErrSourceNotReady, ref.Name)
	}
	return s, nil
}
