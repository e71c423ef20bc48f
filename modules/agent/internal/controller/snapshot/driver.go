package snapshot

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/telemetry"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// timeout bounds one call of a driver.
const timeout = 2 * time.Minute

var createRules = []reconcileutil.Rule{
	{Is: storage.ErrUnsupported, Reason: v1alpha1.ReasonSourceUnsupported, Retry: reconcileutil.Terminal},
	{Is: errHandleUnknown, Reason: v1alpha1.ReasonHandleUnknown, Retry: reconcileutil.OnEvent},
	{Is: storage.ErrLost, Reason: v1alpha1.ReasonDataLoss, Retry: reconcileutil.Terminal},
	{Is: storage.ErrGroupBroken, Reason: v1alpha1.ReasonGroupBroken, Retry: reconcileutil.Terminal},
	{Is: objects.ErrSourceGone, Reason: v1alpha1.ReasonSourceGone, Retry: reconcileutil.Terminal},
	{Is: objects.ErrSourceNotReady, Reason: v1alpha1.ReasonSourceNotReady, Retry: reconcileutil.Poll},
	{Is: storage.ErrMissing, Reason: v1alpha1.ReasonSourceNotReady, Retry: reconcileutil.Poll},
	{Is: storage.ErrUnavailable, Reason: v1alpha1.ReasonSourceNotReady, Retry: reconcileutil.Poll},
	{Is: storage.ErrForeign, Retry: reconcileutil.Terminal},
	{Is: storage.ErrConflict, Retry: reconcileutil.Terminal},
	{Is: storage.ErrNoSpace, Reason: v1alpha1.ReasonNoSpace, Retry: reconcileutil.Poll},
}

var deleteRules = []reconcileutil.Rule{
	{Is: storage.ErrDependants, Reason: v1alpha1.ReasonHasDependants, Retry: reconcileutil.Poll},
	{Is: storage.ErrUnsupported, Retry: reconcileutil.Poll},
	{Is: storage.ErrMissing, Retry: reconcileutil.Poll},
	{Is: storage.ErrUnavailable, Retry: reconcileutil.Poll},
	{Is: storage.ErrBlocked, Retry: reconcileutil.Poll},
}

// snapshotter returns the driver of source, or storage.ErrUnsupported.
func (r *Reconciler) snapshotter(source v1alpha1.Slice) (storage.Snapshotter, error) {
	driver, err := r.Drivers.For(source)
	if err != nil {
		return nil, err
	}
	if s, ok := driver.(storage.Snapshotter); ok {
		return s, nil
	}
	return nil, storage.Mark(storage.ErrUnsupported, fmt.Errorf("%s: this agent takes no snapshots with backend %s", objects.Name(source), source.GetTargetBackend()))
}

// member is a snapshot that is being taken, alone or in a group.
type member struct {
	object *v1alpha1.Snapshot
	source v1alpha1.Slice
	// filesystem is the format record of the source.
	filesystem *v1alpha1.FilesystemStatus
	taken      storage.Snapshot
}

// create takes the snapshot, and with it the others of its group. A restored one is only found.
func (r *Reconciler) create(ctx context.Context, s *v1alpha1.Snapshot) ([]member, error) {
	if v1alpha1.Restored(s) {
		return r.find(ctx, s)
	}
	members, err := r.membersOf(ctx, s)
	if err != nil {
		return nil, err
	}
	var driver storage.Snapshotter
	for i := range members {
		m := &members[i]
		if m.source, err = objects.Created(ctx, r.Client, m.object.Spec.Source); err != nil {
			return nil, err
		}
		if v1alpha1.Predates(m.object, m.source) {
			return nil, errHandleUnknown
		}
		// Read before the snapshot is taken, so that the record describes what is in it.
		if m.filesystem, err = objects.Formatted(ctx, r.Client, m.source); err != nil {
			return nil, err
		}
		driver, err = r.snapshotter(m.source)
		if err := cmp.Or(checkSource(m.source), err); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	began := time.Now()
	if len(members) == 1 {
		members[0].taken, err = driver.CreateSnapshot(ctx, members[0].source, s)
	} else {
		err = takeTogether(ctx, driver, members)
	}
	r.Tracer.Did(ctx, telemetry.Work{Name: "snapshot", Object: s, Phase: tracing.Begin, Began: began, Err: err, Place: r.NodeName})
	return members, err
}

func checkSource(v v1alpha1.Slice) error {
	switch claim := meta.FindStatusCondition(v.GetConditions(), v1alpha1.ConditionClaimAuthorized); {
	case v1alpha1.Deleting(v):
		return fmt.Errorf("%w: %s is being deleted", objects.ErrSourceGone, objects.Name(v))
	case v.IsImported():
		return storage.Mark(storage.ErrUnsupported, fmt.Errorf("volumes of provenance %s have no snapshots", v1alpha1.ProvenanceImported))
	case claim != nil && claim.Status != metav1.ConditionTrue:
		return fmt.Errorf("%w: %s: %s", objects.ErrSourceNotReady, objects.Name(v), claim.Message)
	}
	return nil
}

// delete makes sure that the snapshot is gone, even if an agent crashed before it recorded it.
func (r *Reconciler) delete(ctx context.Context, s *v1alpha1.Snapshot) error {
	switch names, err := objects.Awaiting(ctx, r.Client, v1alpha1.OriginalUID(s)); {
	case err != nil:
		return err
	case len(names) > 0 && s.Status.BackendGUID != "": // nothing is restored from one that was not taken
		return storage.Mark(storage.ErrDependants, fmt.Errorf("waits for volumes that are restored from it: %s", strings.Join(names, ", ")))
	}
	source, err := r.sourceOf(ctx, s)
	if source == nil || s.Status.BackendGUID == "" && !backend.Of(source).Snapshots {
		return err // it was never taken
	}
	driver, err := r.snapshotter(source)
	if err != nil {
		return fmt.Errorf("waits for an agent that can delete the snapshot: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	began := time.Now()
	if err = driver.DeleteSnapshot(ctx, source, s); errors.Is(err, storage.ErrMissing) && reconcileutil.Abandoned(s) {
		err = nil
	} else if err != nil {
		err = fmt.Errorf("waits for the snapshot to be deleted: %w", err)
	}
	r.Tracer.Did(ctx, telemetry.Work{Name: "destroy snapshot", Object: s, Phase: tracing.End, Began: began, Err: err, Place: r.NodeName})
	return err
}

// sourceOf returns the volume that locates the snapshot, or nil if the snapshot cannot exist.
// A snapshot in a pool can outlive its source; any other source waits for its snapshots.
func (r *Reconciler) sourceOf(ctx context.Context, s *v1alpha1.Snapshot) (v1alpha1.Slice, error) {
	if s.Status.PoolGUID != "" {
		return &v1alpha1.Volume{Spec: v1alpha1.VolumeSpec{PoolGUID: s.Status.PoolGUID}}, nil
	}
	source, err := objects.Referenced(ctx, r.Client, s.Spec.Source)
	if errors.Is(err, objects.ErrSourceGone) || err == nil && !v1alpha1.MayHoldData(source) {
		return nil, nil
	}
	return source, err
}
