package store

import (
	"context"
	"errors"
	"fmt"

	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/inventory"
	"github.com/distort-io/distort/modules/csi/internal/controller/progress"
	"github.com/distort-io/distort/modules/csi/internal/controller/protection"
	"github.com/distort-io/distort/modules/csi/internal/telemetry"
)

// These indexes of the cache find the attachments of a volume, the attachments of a node, and the copies of a snapshot.
const (
	indexVolumeUID = "spec.volumeRef.uid"
	indexNodeID    = "spec.nodeID"
	indexCopyOf    = "copyOf"
)

// Store reads and writes the driver's objects. It is safe for concurrent use.
type Store struct {
	// Namespace holds the objects of volumes and attachments that have one.
	Namespace string
	// Client reads from the cache and writes to the API server.
	Client client.Client
	// Live reads from the API server.
	Live client.Reader

	// VolumeKinds are NVMePartition, Volume and VolumeMirror, in this order.
	VolumeKinds []*Kind[v1alpha1.Slice]
	Attachments *Kind[*v1alpha1.NVMeVolumeAttachment]
	Snapshots   *Kind[*v1alpha1.Snapshot]

	protection *protection.Guard
}

// Options configure a Store. All fields are required.
type Options struct {
	Namespace  string
	Cache      cache.Cache
	Client     client.Client
	Live       client.Reader
	Protection *protection.Guard
}

// New registers informers and indexes with the cache, which the caller starts.
func New(ctx context.Context, o Options) (*Store, error) {
	s := &Store{Namespace: o.Namespace, Client: o.Client, Live: o.Live, protection: o.Protection}
	s.VolumeKinds = []*Kind[v1alpha1.Slice]{
		s.newVolumeKind(v1alpha1.KindNVMePartition, o.Namespace),
		s.newVolumeKind(v1alpha1.KindVolume, ""),
		s.newVolumeKind(v1alpha1.KindVolumeMirror, ""),
	}
	s.Snapshots = &Kind[*v1alpha1.Snapshot]{
		Name:     "Snapshot",
		Empty:    func() *v1alpha1.Snapshot { return &v1alpha1.Snapshot{} },
		progress: progress.Snapshot,
		store:    s,
	}
	s.Attachments = &Kind[*v1alpha1.NVMeVolumeAttachment]{
		Name:      "NVMeVolumeAttachment",
		Empty:     func() *v1alpha1.NVMeVolumeAttachment { return &v1alpha1.NVMeVolumeAttachment{} },
		namespace: o.Namespace,
		progress:  progress.Attachment,
		store:     s,
	}
	if err := s.startInformers(ctx, o.Cache); err != nil {
		return nil, err
	}
	if err := addIndexes(ctx, o.Cache); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *Store) newVolumeKind(kind v1alpha1.VolumeKind, namespace string) *Kind[v1alpha1.Slice] {
	return &Kind[v1alpha1.Slice]{
		Name:      string(kind),
		Empty:     func() v1alpha1.Slice { return v1alpha1.NewSlice(kind) },
		namespace: namespace,
		progress:  progress.Volume,
		store:     s,
	}
}

func (s *Store) startInformers(ctx context.Context, informers cache.Cache) error {
	for _, kind := range s.VolumeKinds {
		if err := kind.register(ctx, informers); err != nil {
			return err
		}
	}
	if err := s.Snapshots.register(ctx, informers); err != nil {
		return err
	}
	if err := s.Attachments.register(ctx, informers); err != nil {
		return err
	}
	if _, err := informers.GetInformer(ctx, &storagev1.CSINode{}); err != nil {
		return fmt.Errorf("informer for CSINodes: %w", err)
	}
	return nil
}

func addIndexes(ctx context.Context, informers cache.Cache) error {
	volumeUID := func(a *v1alpha1.NVMeVolumeAttachment) string { return string(a.Spec.VolumeRef.UID) }
	nodeID := func(a *v1alpha1.NVMeVolumeAttachment) string { return a.Spec.NodeID }
	return errors.Join(
		inventory.AddIndex(ctx, informers, &v1alpha1.NVMeVolumeAttachment{}, indexVolumeUID, volumeUID),
		inventory.AddIndex(ctx, informers, &v1alpha1.NVMeVolumeAttachment{}, indexNodeID, nodeID),
		inventory.AddIndex(ctx, informers, &v1alpha1.Snapshot{}, indexCopyOf, CopyOf),
	)
}

// Mark gives an object that is about to be created the call's trace, and protects it from deletion by others.
func (s *Store) Mark(ctx context.Context, o client.Object) {
	telemetry.Mark(ctx, o)
	s.protection.Protect(o)
}

// Delete confirms and requests the deletion of the object with this UID, once.
// It succeeds if the object is gone already, or if another object has its name.
func (s *Store) Delete(ctx context.Context, o client.Object) error {
	if err := s.protection.Confirm(ctx, o); err != nil {
		return err
	}
	if o.GetDeletionTimestamp() != nil {
		return nil
	}
	uid := o.GetUID()
	err := s.Client.Delete(ctx, o, client.Preconditions{UID: &uid})
	// The API server answers Conflict when the UID differs.
	if client.IgnoreNotFound(err) == nil || apierrors.IsConflict(err) {
		return nil
	}
	return fmt.Errorf("delete %T %s: %w", o, client.ObjectKeyFromObject(o), err)
}

// PatchFrom returns a patch that applies only to the version of the object that base has.
func PatchFrom(base client.Object) client.Patch {
	return client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{})
}
