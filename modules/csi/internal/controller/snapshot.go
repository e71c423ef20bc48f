package controller

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/protobuf/types/known/timestamppb"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/await"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/telemetry"
)

// snapshotGuard keeps the names of snapshots apart from those of volumes.
const snapshotGuard = "snapshot/"

// CreateSnapshot makes the Snapshot of the request's name, or finds the one that an
// earlier call made, and waits until it is taken.
func (s *Server) CreateSnapshot(ctx context.Context, r *csi.CreateSnapshotRequest) (*csi.CreateSnapshotResponse, error) {
	want, err := request.ParseCreateSnapshot(r, s.namespace)
	if err != nil {
		return nil, toStatus(err)
	}
	release, err := s.guard(snapshotGuard + want.ObjectName)
	if err != nil {
		return nil, toStatus(err)
	}
	defer release()
	snapshot, err := s.takeSnapshot(ctx, want)
	if err != nil {
		return nil, toStatus(fmt.Errorf("create snapshot %q: %w", want.Name, err))
	}
	described := describeSnapshot(snapshot)
	nameSourcesAs([]string{r.GetSourceVolumeId()}, described)
	return &csi.CreateSnapshotResponse{Snapshot: described}, nil
}

func (s *Server) takeSnapshot(ctx context.Context, want request.CreateSnapshot) (*v1alpha1.Snapshot, error) {
	key := types.NamespacedName{Name: want.ObjectName}
	sub := s.snapshots.Subscribe(key)
	defer sub.Close()
	fingerprint, err := want.Fingerprint()
	if err != nil {
		return nil, err
	}
	// A snapshot from before the volume got its mirror keeps its one object.
	if mirrored, err := s.mirrored(ctx, want.Source); err != nil {
		return nil, err
	} else if mirrored && apierrors.IsNotFound(s.client.Get(ctx, key, newSnapshot())) {
		return s.takeCopies(ctx, want, fingerprint)
	}
	snapshot, err := s.intendSnapshot(ctx, sub, key, func(o *v1alpha1.Snapshot) error {
		source, err := s.existingVolume(ctx, want.Source)
		if err == nil && isMirror(source) {
			err = refusef(errBusy, "volume %s has just got a mirror", source.GetName())
		} else if err == nil {
			err = cmp.Or(want.Suits(source), checkSnapshotSource("source_volume_id", source))
		}
		if err != nil {
			return err
		}
		o.Annotations = request.Requested(want.RequestedBy)
		metav1.SetMetaDataAnnotation(&o.ObjectMeta, v1alpha1.ConsistencyAnnotation, s.flush(ctx, want.Source, volumeSnapshot(want.RequestedBy)))
		o.Spec.RequestFingerprint = fingerprint
		return s.describeSource(ctx, o, source)
	})
	if err != nil {
		return nil, err
	}
	if snapshot.Spec.RequestFingerprint != fingerprint {
		return nil, refusef(errConflict, "Snapshot %s is of %s %s", snapshot.Name, snapshot.Spec.Source.Kind, snapshot.Spec.Source.Name)
	}
	latest, err := awaitSnapshot(ctx, sub, snapshot)
	if errors.Is(err, errFailed) {
		// Nothing was taken, and nobody may ask for its deletion.
		return nil, withdrawn(err, s.deleteSnapshotObject(ctx, sub, latest, true))
	}
	return latest, err
}

// withdrawn is the error of a request that failed for good. While its objects are still there,
// the caller must come back.
func withdrawn(failure, deletion error) error {
	if deletion != nil {
		return refusef(errBusy, "%v; the request could not be withdrawn yet: %v", failure, deletion)
	}
	return failure
}

// awaitSnapshot waits until it is taken, and returns it as last seen, also with an error.
func awaitSnapshot(ctx context.Context, sub *await.Subscription[*v1alpha1.Snapshot], latest *v1alpha1.Snapshot) (*v1alpha1.Snapshot, error) {
	_, err := sub.Until(ctx, await.Present(latest.UID, func(o *v1alpha1.Snapshot) (bool, error) {
		latest = o
		return snapshotTaken(o)
	}))
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("%s: %w", snapshotProgress(latest), err)
	}
	return latest, err
}

// checkSnapshotSource refuses a volume whose state allows no snapshot; field is the request's.
func checkSnapshotSource(field string, source v1alpha1.Slice) error {
	switch kind := source.GetReference().Kind; {
	case source.IsImported():
		return refusef(errState, "%s: Volume %s was imported, and has no snapshots", field, source.GetName())
	case v1alpha1.Deleting(source):
		return refusef(errState, "%s: %s %s is being deleted", field, kind, source.GetName())
	case !source.IsCarved():
		return refusef(errNotYet, "%s: %s %s is not created yet", field, kind, source.GetName())
	}
	return nil
}

func (s *Server) describeSource(ctx context.Context, o *v1alpha1.Snapshot, source v1alpha1.Slice) error {
	o.Spec.Source, o.Spec.NodeName = source.GetReference(), source.GetTargetNode()
	o.Spec.Encrypted = v1alpha1.SecurityOf(source).Encrypted
	v1alpha1.CreateFor(o, source)
	return s.saveRestoreSize(ctx, o, source)
}

// intendSnapshot returns the object of this name. It calls specify only if there is none yet.
func (s *Server) intendSnapshot(ctx context.Context, sub *await.Subscription[*v1alpha1.Snapshot], key types.NamespacedName,
	specify func(*v1alpha1.Snapshot) error,
) (*v1alpha1.Snapshot, error) {
	for {
		o, cached := newSnapshot(), true
		err := s.client.Get(ctx, key, o)
		if apierrors.IsNotFound(err) {
			o = &v1alpha1.Snapshot{ObjectMeta: metav1.ObjectMeta{Name: key.Name, Finalizers: []string{v1alpha1.SliceFinalizer}}}
			if err := specify(o); err != nil {
				return nil, err
			}
			telemetry.Mark(ctx, o)
			s.protection.Protect(o)
			if err = s.client.Create(ctx, o); apierrors.IsAlreadyExists(err) {
				o, cached = newSnapshot(), false
				if err = s.live.Get(ctx, key, o); apierrors.IsNotFound(err) {
					return nil, refusef(errBusy, "Snapshot %s is being created and deleted", key.Name)
				}
			}
		}
		if err != nil {
			return nil, fmt.Errorf("create Snapshot %s: %w", key.Name, err)
		}
		if !v1alpha1.Deleting(o) {
			return o, nil
		}
		// An earlier snapshot of this name goes first; it is another one.
		if _, err := sub.Until(ctx, await.Gone[*v1alpha1.Snapshot](o.UID, cached)); err != nil {
			return nil, fmt.Errorf("an earlier Snapshot %s is still being deleted (%s): %w", key.Name, snapshotProgress(o), err)
		}
	}
}

// DeleteSnapshot deletes the Snapshot and waits until it is gone. What was restored
// from it stays.
func (s *Server) DeleteSnapshot(ctx context.Context, r *csi.DeleteSnapshotRequest) (*csi.DeleteSnapshotResponse, error) {
	h, err := request.ParseSnapshotID(r.GetSnapshotId())
	if errors.Is(err, request.ErrNoSnapshot) {
		return &csi.DeleteSnapshotResponse{}, nil
	}
	if err != nil {
		return nil, toStatus(err)
	}
	release, err := s.guard(snapshotGuard + h.Name)
	if err != nil {
		return nil, toStatus(err)
	}
	defer release()
	sub := s.snapshots.Subscribe(types.NamespacedName{Name: h.Name})
	defer sub.Close()
	o, cached, err := s.snapshotNow(ctx, h)
	switch {
	case h.Kind == handle.MirrorSnapshot:
		err = s.deleteCopies(ctx, h)
	case err != nil, o == nil:
	case o.Spec.Group != nil:
		err = refusef(request.ErrInvalid, "it is a part of group snapshot %s, and is deleted with that", groupHandle(o))
	default:
		err = s.deleteSnapshotObject(ctx, sub, o, cached)
	}
	if err != nil {
		return nil, toStatus(fmt.Errorf("delete snapshot %s: %w", h, err))
	}
	return &csi.DeleteSnapshotResponse{}, nil
}

func (s *Server) deleteSnapshotObject(ctx context.Context, sub *await.Subscription[*v1alpha1.Snapshot], o *v1alpha1.Snapshot, cached bool) error {
	if err := s.remove(ctx, o); err != nil {
		return err
	}
	latest := o
	gone := await.Gone[*v1alpha1.Snapshot](o.UID, cached)
	_, err := sub.Until(ctx, func(seen await.Observation[*v1alpha1.Snapshot]) (bool, error) {
		if seen.Found {
			latest = seen.Object
		}
		return gone(seen)
	})
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("%s: %w", snapshotProgress(latest), err)
	}
	return err
}

// snapshotNow is volumeNow for a Snapshot.
func (s *Server) snapshotNow(ctx context.Context, h handle.Handle) (o *v1alpha1.Snapshot, cached bool, err error) {
	for _, reader := range []client.Reader{s.client, s.live} {
		o := newSnapshot()
		err := reader.Get(ctx, types.NamespacedName{Name: h.Name}, o)
		if err == nil && string(v1alpha1.OriginalUID(o)) == h.UID {
			return o, reader == s.client, nil
		}
		if client.IgnoreNotFound(err) != nil {
			return nil, false, fmt.Errorf("read Snapshot %s: %w", h.Name, err)
		}
	}
	return nil, false, nil
}

// snapshotTaken reports whether the snapshot is ready; errFailed when it will not be.
func snapshotTaken(o *v1alpha1.Snapshot) (bool, error) {
	c := meta.FindStatusCondition(o.Status.Conditions, v1alpha1.ConditionReadyToUse)
	switch {
	case o.Status.ReadyToUse && o.Spec.Group != nil && !o.Status.Atomic:
		return false, refusef(errFailed, "the agent of node %s takes no group snapshots; upgrade it", o.Spec.NodeName)
	case o.Status.ReadyToUse:
		return true, nil
	case c == nil, o.Status.BackendGUID != "":
		return false, nil
	case c.Reason == v1alpha1.ReasonSourceUnsupported, c.Reason == v1alpha1.ReasonSourceGone, c.Reason == v1alpha1.ReasonGroupBroken:
		return false, refusef(errFailed, "%s", describe(c))
	case c.Reason == v1alpha1.ReasonNoSpace:
		// Not errNoCapacity: external-snapshotter takes ResourceExhausted for "still going on",
		// and then the VolumeSnapshot cannot be deleted.
		return false, refusef(errFailed, "%s", describe(c))
	}
	return false, nil
}

// snapshotProgress says what a snapshot waits for.
func snapshotProgress(o *v1alpha1.Snapshot) string {
	if c := meta.FindStatusCondition(o.Status.Conditions, v1alpha1.ConditionReadyToUse); c != nil {
		return describe(c)
	}
	return awaitingAgent("no answer yet", o.Spec.NodeName)
}

// describeSnapshot is a snapshot as the driver describes it to its callers.
func describeSnapshot(o *v1alpha1.Snapshot) *csi.Snapshot {
	d := &csi.Snapshot{
		SnapshotId:     snapshotHandle(o).String(),
		SourceVolumeId: sourceHandle(o).String(),
		SizeBytes:      restoreSize(o),
		ReadyToUse:     o.Status.ReadyToUse,
	}
	if o.Spec.Group != nil {
		d.GroupSnapshotId = groupHandle(o).String()
	}
	if o.Status.CreatedAt != nil {
		d.CreationTime = timestamppb.New(o.Status.CreatedAt.Time)
	}
	return d
}
