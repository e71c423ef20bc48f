package snapshots

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/noderequest"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// copyTimeout is how long the other copies may take after the first one.
const copyTimeout = 30 * time.Second

func isReady(o *v1alpha1.Snapshot) bool { return o.Status.ReadyToUse }

// createReplicated returns one copy that is taken. Before that it deletes the copies that are late,
// which could otherwise get writes from after the call.
func (s *Snapshotter) createReplicated(ctx context.Context, want request.CreateSnapshot, fingerprint string) (*v1alpha1.Snapshot, error) {
	copies, err := s.catalog.copies(ctx, want.ObjectName)
	if err != nil {
		return nil, err
	}
	if len(copies) > 0 && copies[0].Spec.RequestFingerprint != fingerprint {
		return nil, refusal.Newf(refusal.ErrConflict, "snapshot %s is of volume %s", want.ObjectName, SourceOf(copies[0]))
	}
	if !slices.ContainsFunc(copies, isReady) {
		copies, err = s.addCopies(ctx, want, fingerprint, copies)
		if err != nil {
			return nil, err
		}
	}
	copies, failures := s.awaitCopies(ctx, copies)
	for _, failure := range failures {
		if errors.Is(failure, refusal.ErrFailed) {
			// A snapshot that silently lacked a copy would not survive the loss of a node.
			return nil, refusal.AfterWithdrawal(failure, s.objects.deleteCopies(ctx, copies...))
		}
	}
	taken := slices.IndexFunc(copies, isReady)
	if taken < 0 {
		return nil, errors.Join(failures...)
	}
	late := slices.DeleteFunc(slices.Clone(copies), isReady)
	if err := s.objects.deleteCopies(ctx, late...); err != nil {
		return nil, err
	}
	return copies[taken], nil
}

// addCopies flushes the volume, and adds a copy for each current replica that has none.
func (s *Snapshotter) addCopies(ctx context.Context, want request.CreateSnapshot, fingerprint string, copies []*v1alpha1.Snapshot) ([]*v1alpha1.Snapshot, error) {
	source, err := s.store.ExistingVolume(ctx, want.Source)
	if err != nil {
		return nil, err
	}
	if err := checkRequest(want, source); err != nil {
		return nil, err
	}
	// A replica may become stale during the flush, so the replicas are chosen after it.
	consistency := s.nodes.Flush(ctx, want.Source, store.VolumeSnapshot(want.RequestedBy))
	replicas, err := replicasToCopy(ctx, s.store, source)
	if errors.Is(err, refusal.ErrState) && len(copies) > 0 {
		return copies, nil // A final refusal would leave the copies of an earlier call behind.
	}
	if err != nil {
		return nil, err
	}
	for _, replica := range replicas {
		name := identity.ReplicaName(want.ObjectName, string(v1alpha1.OriginalUID(replica)))
		if slices.ContainsFunc(copies, func(o *v1alpha1.Snapshot) bool { return o.Name == name }) {
			continue
		}
		o, err := s.objects.getOrCreate(ctx, name, func() (*v1alpha1.Snapshot, error) {
			annotations := copyAnnotations(want.ObjectName, want.Source)
			annotations[v1alpha1.ConsistencyAnnotation] = consistency
			maps.Copy(annotations, request.Requested(want.RequestedBy))
			return s.objects.build(ctx, replica, fingerprint, annotations)
		})
		if err != nil {
			return nil, err
		}
		copies = append(copies, o)
	}
	return copies, nil
}

// awaitCopies returns the latest state of each copy, and for each copy why it is not taken.
func (s *Snapshotter) awaitCopies(ctx context.Context, copies []*v1alpha1.Snapshot) (latest []*v1alpha1.Snapshot, failures []error) {
	if deadline, bounded := ctx.Deadline(); bounded {
		// The last quarter of the time is for the deletion of the late copies.
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)*3/4)
		defer cancel()
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	startTimeout := sync.OnceFunc(func() {
		timer := time.AfterFunc(copyTimeout, cancel)
		context.AfterFunc(ctx, func() { timer.Stop() })
	})
	latest = make([]*v1alpha1.Snapshot, len(copies))
	failures = noderequest.InParallel(len(copies), func(i int) (err error) {
		latest[i], err = s.objects.awaitTaken(ctx, copies[i])
		if err == nil {
			startTimeout()
		}
		return err
	})
	return latest, failures
}

func (s *Snapshotter) deleteReplicated(ctx context.Context, h handle.Handle) error {
	copies, err := s.catalog.Objects(ctx, h)
	if errors.Is(err, refusal.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	return s.objects.deleteCopies(ctx, copies...)
}
