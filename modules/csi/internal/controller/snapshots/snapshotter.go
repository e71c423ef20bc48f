package snapshots

import (
	"context"
	"errors"
	"maps"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/noderequest"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// Snapshotter takes and deletes the snapshots of single volumes.
type Snapshotter struct {
	store   *store.Store
	nodes   *noderequest.Sender
	catalog Catalog
	objects objects
}

// NewSnapshotter returns a Snapshotter.
func NewSnapshotter(s *store.Store, nodes *noderequest.Sender) *Snapshotter {
	return &Snapshotter{store: s, nodes: nodes, catalog: NewCatalog(s), objects: objects{store: s}}
}

// Create takes the snapshot of a request, or finds the one that an earlier call has taken. Of a replicated volume it returns one copy.
func (s *Snapshotter) Create(ctx context.Context, want request.CreateSnapshot) (*v1alpha1.Snapshot, error) {
	fingerprint, err := want.Fingerprint()
	if err != nil {
		return nil, err
	}
	replicated, err := s.needsCopies(ctx, want)
	if err != nil {
		return nil, err
	}
	if replicated {
		return s.createReplicated(ctx, want, fingerprint)
	}
	return s.createPlain(ctx, want, fingerprint)
}

// needsCopies reports whether the snapshot is one of a replicated volume.
// A snapshot from before the volume got its mirror keeps its one object.
func (s *Snapshotter) needsCopies(ctx context.Context, want request.CreateSnapshot) (bool, error) {
	mirrored, err := s.store.IsMirrored(ctx, want.Source)
	if err != nil || !mirrored {
		return false, err
	}
	_, err = s.store.Snapshots.Get(ctx, s.store.Client, want.ObjectName)
	return apierrors.IsNotFound(err), nil
}

func (s *Snapshotter) createPlain(ctx context.Context, want request.CreateSnapshot, fingerprint string) (*v1alpha1.Snapshot, error) {
	build := func() (*v1alpha1.Snapshot, error) { return s.buildPlain(ctx, want, fingerprint) }
	o, err := s.objects.getOrCreate(ctx, want.ObjectName, build)
	if err != nil {
		return nil, err
	}
	if o.Spec.RequestFingerprint != fingerprint {
		return nil, refusal.Newf(refusal.ErrConflict, "Snapshot %s is of %s %s", o.Name, o.Spec.Source.Kind, o.Spec.Source.Name)
	}
	o, err = s.objects.awaitTaken(ctx, o)
	if errors.Is(err, refusal.ErrFailed) {
		// Nothing was taken, and the caller may never ask for the deletion of the object.
		return nil, refusal.AfterWithdrawal(err, s.objects.delete(ctx, o, true))
	}
	return o, err
}

// buildPlain flushes the volume and returns its new Snapshot.
func (s *Snapshotter) buildPlain(ctx context.Context, want request.CreateSnapshot, fingerprint string) (*v1alpha1.Snapshot, error) {
	source, err := s.store.ExistingVolume(ctx, want.Source)
	if err != nil {
		return nil, err
	}
	if _, mirrored := source.(*v1alpha1.VolumeMirror); mirrored {
		return nil, refusal.Newf(refusal.ErrBusy, "volume %s has just got a mirror", source.GetName())
	}
	if err := checkRequest(want, source); err != nil {
		return nil, err
	}
	annotations := map[string]string{
		v1alpha1.ConsistencyAnnotation: s.nodes.Flush(ctx, want.Source, store.VolumeSnapshot(want.RequestedBy)),
	}
	maps.Copy(annotations, request.Requested(want.RequestedBy))
	return s.objects.build(ctx, source, fingerprint, annotations)
}

func checkRequest(want request.CreateSnapshot, source v1alpha1.Slice) error {
	if err := want.Suits(source); err != nil {
		return err
	}
	return checkSource("source_volume_id", source)
}

// Delete deletes a snapshot. It succeeds if the snapshot does not exist.
func (s *Snapshotter) Delete(ctx context.Context, h handle.Handle) error {
	o, cached, err := s.catalog.find(ctx, h)
	if h.Kind == handle.MirrorSnapshot {
		return s.deleteReplicated(ctx, h)
	}
	if err != nil || o == nil {
		return err
	}
	if o.Spec.Group != nil {
		return refusal.Newf(request.ErrInvalid, "it is a part of group snapshot %s, and is deleted with that", GroupOf(o))
	}
	return s.objects.delete(ctx, o, cached)
}
