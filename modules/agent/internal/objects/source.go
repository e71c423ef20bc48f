package objects

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Errors of a volume or snapshot that is used as a source.
var (
	// ErrSourceGone: it is not on this node, and will not be.
	ErrSourceGone = errors.New("source is gone")
	// ErrSourceNotReady: it is not created yet.
	ErrSourceNotReady = errors.New("source is not ready")
)

// Source is what a volume is created from: a snapshot, or another volume of its kind.
type Source struct {
	Snapshot *v1alpha1.Snapshot
	Volume   v1alpha1.Slice
	// Filesystem is the format record that the volume begins with; nil when there is
	// none. What it says was on the medium when it was read.
	Filesystem *v1alpha1.FilesystemStatus
}

// SourceOf reads the source of a volume that has one. Errors: ErrSourceGone,
// ErrSourceNotReady.
func SourceOf(ctx context.Context, cache client.Reader, s v1alpha1.Slice) (from Source, err error) {
	var record *v1alpha1.FilesystemStatus
	switch ref := s.GetSource(); {
	case ref.Snapshot != nil:
		if from.Snapshot, err = readySnapshot(ctx, cache, *ref.Snapshot); err == nil {
			record = from.Snapshot.Status.Filesystem
		}
	case ref.Volume.Kind != s.GetReference().Kind:
		err = fmt.Errorf("%w: %s cannot be a copy of %s %s", ErrSourceGone, Name(s), ref.Volume.Kind, ref.Volume.Name)
	default:
		if from.Volume, err = Created(ctx, cache, *ref.Volume); err == nil {
			record, err = Formatted(ctx, cache, from.Volume)
		}
	}
	from.Filesystem = record.DeepCopy()
	if record != nil {
		from.Filesystem.RecoveredAt = nil // that is the source's
	}
	return from, err
}

// Referenced reads the volume that a reference names. Errors: ErrSourceGone.
func Referenced(ctx context.Context, cache client.Reader, ref v1alpha1.VolumeReference) (v1alpha1.Slice, error) {
	s := v1alpha1.NewSlice(ref.Kind)
	switch err := cache.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, s); {
	case apierrors.IsNotFound(err), err == nil && v1alpha1.OriginalUID(s) != ref.UID:
		return nil, fmt.Errorf("%w: this node has no %s %s with UID %s", ErrSourceGone, ref.Kind, ref.Name, ref.UID)
	case err != nil:
		return nil, fmt.Errorf("read %s %s: %w", ref.Kind, ref.Name, err)
	}
	return s, nil
}

// Created is Referenced for a volume that must exist on its storage. Errors: ErrSourceGone,
// ErrSourceNotReady.
func Created(ctx context.Context, cache client.Reader, ref v1alpha1.VolumeReference) (v1alpha1.Slice, error) {
	s, err := Referenced(ctx, cache, ref)
	if err == nil && !s.IsCarved() {
		return nil, fmt.Errorf("%w: %s is not created yet", ErrSourceNotReady, Name(s))
	}
	return s, err
}

// readySnapshot is Created for a snapshot.
func readySnapshot(ctx context.Context, cache client.Reader, ref v1alpha1.SnapshotReference) (*v1alpha1.Snapshot, error) {
	s := &v1alpha1.Snapshot{}
	switch err := cache.Get(ctx, client.ObjectKey{Name: ref.Name}, s); {
	case apierrors.IsNotFound(err), err == nil && v1alpha1.OriginalUID(s) != ref.UID:
		return nil, fmt.Errorf("%w: this node has no Snapshot %s with UID %s", ErrSourceGone, ref.Name, ref.UID)
	case err != nil:
		return nil, fmt.Errorf("read Snapshot %s: %w", ref.Name, err)
	case s.Status.BackendGUID == "" && s.DeletionTimestamp != nil:
		return nil, fmt.Errorf("%w: Snapshot %s was deleted before it became ready", ErrSourceGone, ref.Name)
	case s.Status.BackendGUID == "":
		return nil, fmt.Errorf("%w: Snapshot %s is not taken yet", ErrSourceNotReady, ref.Name)
	}
	return s, nil
}
