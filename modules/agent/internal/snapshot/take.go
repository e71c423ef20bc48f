package snapshot

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/carve"
	"github.com/distort-io/distort/modules/agent/internal/telemetry"
	"github.com/distort-io/distort/modules/agent/internal/volume"
	"github.com/distort-io/distort/modules/agent/internal/zfs"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// failure is why a snapshot is not what it should be.
type failure struct {
	reason string
	// terminal: trying again is useless until an object changes.
	terminal bool
	err      error
}

func (f *failure) Error() string { return f.err.Error() }
func (f *failure) Unwrap() error { return f.err }

func terminal(reason, format string, args ...any) error {
	return &failure{reason, true, fmt.Errorf(format, args...)}
}

func later(err error) error { return &failure{v1alpha1.ReasonSourceNotReady, false, err} }

// taken is a snapshot that was read back.
type taken struct {
	name, guid string
	size       int64 // bytes
	at         time.Time
	// pool is empty for a logical volume.
	pool v1alpha1.PoolGUID
	// filesystem is the format record of its source; nil when there is none.
	filesystem *v1alpha1.FilesystemStatus
}

// take makes the snapshot, or finds the one that an agent made which died just after.
func (r *Reconciler) take(ctx context.Context, s *v1alpha1.Snapshot) (t taken, err error) {
	source, err := volume.Made(ctx, r.Client, s.Spec.Source)
	if err != nil {
		return taken{}, takeFailure(err)
	}
	if v1alpha1.Deleting(source) {
		return taken{}, terminal(v1alpha1.ReasonSourceGone, "%s is being deleted", volume.Name(source))
	}
	// What is recorded now is on the medium.
	filesystem, err := volume.Formatted(ctx, r.Client, source)
	if err != nil {
		return taken{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	began := time.Now()
	switch source := source.(type) {
	case *v1alpha1.Volume:
		t, err = r.takeOnPool(ctx, s, source)
	case *v1alpha1.NVMePartition:
		t, err = r.takeOnDrive(ctx, s, source)
	}
	r.Tracer.Did(telemetry.Work{Name: "snapshot", Object: s, Phase: tracing.Begin, Began: began, Err: err, Place: r.NodeName})
	t.filesystem = filesystem
	return t, err
}

// takeFailure gives an error its reason.
func takeFailure(err error) error {
	switch {
	case errors.Is(err, volume.ErrSourceGone), errors.Is(err, zfs.ErrNotFound):
		return terminal(v1alpha1.ReasonSourceGone, "%w", err)
	case errors.Is(err, volume.ErrSourceNotReady):
		return later(err)
	case errors.Is(err, zfs.ErrForeign), errors.Is(err, carve.ErrConflict):
		return terminal(v1alpha1.ReasonSnapshotFailed, "%w", err)
	case errors.Is(err, zfs.ErrNoSpace), errors.Is(err, carve.ErrNoSpace):
		return &failure{v1alpha1.ReasonNoSpace, false, err}
	}
	return err
}

// destroy makes sure that the snapshot is gone, or goes with what was cloned from it.
// Before one was recorded it may exist all the same, made by an agent that died just
// after; its source then still exists too, since it waits for its snapshots.
func (r *Reconciler) destroy(ctx context.Context, s *v1alpha1.Snapshot) error {
	switch names, err := volume.Awaiting(ctx, r.Client, s.UID); {
	case err != nil:
		return err
	case len(names) > 0 && s.Status.BackendGUID != "": // nothing is made of one that was not taken
		return &failure{v1alpha1.ReasonHasDependants, false, fmt.Errorf("waits for volumes that are made of it: %s", strings.Join(names, ", "))}
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	began := time.Now()
	err := r.destroyWhereItIs(ctx, s)
	r.Tracer.Did(telemetry.Work{Name: "destroy snapshot", Object: s, Phase: tracing.End, Began: began, Err: err, Place: r.NodeName})
	return err
}

func (r *Reconciler) destroyWhereItIs(ctx context.Context, s *v1alpha1.Snapshot) error {
	if s.Status.PoolGUID != "" {
		return r.destroyOnPool(ctx, s, s.Status.PoolGUID)
	}
	source, err := volume.Made(ctx, r.Client, s.Spec.Source)
	switch source := source.(type) {
	case *v1alpha1.Volume:
		return r.destroyOnPool(ctx, s, source.Spec.PoolGUID)
	case *v1alpha1.NVMePartition:
		return r.destroyOnDrive(ctx, s, source)
	}
	if errors.Is(err, volume.ErrSourceGone) || errors.Is(err, volume.ErrSourceNotReady) {
		return nil
	}
	return err
}

// abandoned reports whether an administrator has given the snapshot up, should its pool or drive
// be missing.
func abandoned(s *v1alpha1.Snapshot) bool {
	return s.Annotations[v1alpha1.AbandonDataAnnotation] == string(s.UID)
}
