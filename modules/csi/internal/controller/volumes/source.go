package volumes

import (
	"cmp"
	"context"
	"fmt"

	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/progress"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/snapshots"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// content is one copy of what is to be restored or cloned.
type content struct {
	// stored is the handle of its Snapshot or replica.
	stored  handle.Handle
	node    string
	backend backend.Backend
	// size is in bytes.
	size int64
	// restoreSize is the least size that a claim may request. It is 0 unless the content is a snapshot.
	restoreSize int64
	// encrypted is true for LUKS.
	encrypted bool
	// filesystem is the format record, or nil if there is none.
	filesystem *v1alpha1.FilesystemStatus
	// storage describes the replica that the content is, or is a snapshot of. If that replica is gone, storage is nil,
	// and distort-agent refuses what does not fit.
	storage *model.Storage
	// key is the key with which ZFS encrypts the content, or nil. It is valid only if keyKnown is true.
	key      *v1alpha1.Encryption
	keyKnown bool
	// withoutSnapshots is the source volume if its backend has no snapshots, so that only a mirror over it can copy it.
	withoutSnapshots v1alpha1.Slice
	// needsMirror is true if the volume withoutSnapshots has no mirror yet.
	needsMirror bool
}

// sources finds what a restore or a clone is copied from.
type sources struct {
	store     *store.Store
	snapshots snapshots.Catalog
}

// contents returns the usable copies of a snapshot or volume. Without an error there is at least one.
func (s sources) contents(ctx context.Context, h handle.Handle) ([]content, error) {
	if h.Kind == handle.Snapshot || h.Kind == handle.MirrorSnapshot {
		return s.snapshotContents(ctx, h)
	}
	return s.volumeContents(ctx, h)
}

func (s sources) snapshotContents(ctx context.Context, h handle.Handle) ([]content, error) {
	copies, err := s.snapshots.Objects(ctx, h)
	if err != nil {
		return nil, err
	}
	var usable []content
	var failures []error
	for _, o := range copies {
		c, err := s.snapshotContent(ctx, o)
		if err != nil {
			failures = append(failures, err)
			continue
		}
		usable = append(usable, c)
	}
	if len(usable) == 0 {
		return nil, failures[0]
	}
	return usable, nil
}

func (s sources) snapshotContent(ctx context.Context, o *v1alpha1.Snapshot) (content, error) {
	if v1alpha1.Deleting(o) || !o.Status.ReadyToUse {
		return content{}, refusal.Newf(refusal.ErrNotYet, "Snapshot %s is not ready to use: %s", o.Name, progress.Snapshot(o))
	}
	ref := o.Spec.Source
	volume, err := s.store.ReadVolume(ctx, s.store.Client, handle.Handle{Kind: handle.Kind(ref.Kind), Name: ref.Name, UID: string(ref.UID)})
	if err != nil {
		return content{}, err
	}
	c := content{
		stored:      v1alpha1.HandleOf(o),
		node:        o.Spec.NodeName,
		size:        o.Status.Size,
		restoreSize: snapshots.RestoreSize(o),
		filesystem:  o.Status.Filesystem,
		encrypted:   o.Spec.Encrypted,
	}
	if volume != nil {
		c.backend = backend.Of(volume)
		c.storage = new(model.StorageOf(volume))
		c.key, c.keyKnown = c.storage.Encryption, true
		return c, nil
	}
	// Only for a volume in a pool is the kind enough to know the backend.
	c.backend = backend.For(ref.Kind, "", "")
	if !c.backend.Snapshots {
		return content{}, refusal.Newf(request.ErrNoSnapshot, "the source of Snapshot %s, %s %s, is gone, and with it the snapshot's drive", o.Name, ref.Kind, ref.Name)
	}
	c.key, c.keyKnown, err = s.keyOfOutlivingSnapshot(ctx, o)
	return c, err
}

// keyOfOutlivingSnapshot returns the key of a snapshot whose replica is gone. A snapshot of an earlier version does not
// name its key. If its volume has only migrated, the volume's mirror does.
func (s sources) keyOfOutlivingSnapshot(ctx context.Context, o *v1alpha1.Snapshot) (key *v1alpha1.Encryption, known bool, err error) {
	if o.Spec.Encryption != nil {
		return o.Spec.Encryption, true, nil
	}
	m, err := store.ReadMirror(ctx, s.store.Client, snapshots.SourceOf(o))
	if err != nil || m == nil {
		return nil, false, err
	}
	return model.StorageOf(m).Encryption, true, nil
}

func (s sources) volumeContents(ctx context.Context, h handle.Handle) ([]content, error) {
	v, err := s.store.ExistingVolume(ctx, h)
	if err != nil {
		return nil, err
	}
	switch {
	case v1alpha1.Deleting(v):
		return nil, refusal.Newf(refusal.ErrState, "%s %s is being deleted", h.Kind, h.Name)
	case v.IsImported():
		return nil, refusal.Newf(refusal.ErrState, "%s %s was imported, and has no clones", h.Kind, h.Name)
	case !v.IsCarved():
		return nil, refusal.Newf(refusal.ErrNotYet, "%s %s is not created yet", h.Kind, h.Name)
	}
	replicas, err := s.store.Layout(v).ReplicasToCopy(ctx)
	if err != nil {
		return nil, err
	}
	var all []content
	for _, r := range replicas {
		all = append(all, content{
			stored:     v1alpha1.HandleOf(r),
			node:       r.GetTargetNode(),
			backend:    backend.Of(r),
			storage:    new(model.StorageOf(r)),
			key:        model.StorageOf(r).Encryption,
			keyKnown:   true,
			size:       r.GetActualSize(),
			filesystem: r.GetFilesystemStatus(),
			encrypted:  v1alpha1.SecurityOf(v).Encrypted,
		})
	}
	// All these replicas have the same backend.
	first := all[0]
	if first.backend.Snapshots {
		return all, nil
	}
	// The mirror chooses the replica that it reads, so one content stands for all.
	_, mirrored := v.(*v1alpha1.VolumeMirror)
	first.withoutSnapshots = v
	first.needsMirror = !mirrored
	return []content{first}, nil
}

// keyFor returns the key with which ZFS encrypts the source, or nil. An unknown key is assumed to be the key of the copy.
func (c content) keyFor(want request.CreateVolume) *v1alpha1.Encryption {
	if !c.keyKnown {
		return want.OnPool.Encryption
	}
	return c.key
}

// seeds returns the ways in which a mirror may read the source. A source whose key is unknown may also have none.
func (c content) seeds(want request.CreateVolume) []*v1alpha1.MirrorSeed {
	seed := v1alpha1.MirrorSeed{Backend: c.backend.MirrorName(), Size: c.size, Encryption: c.keyFor(want)}
	if c.withoutSnapshots != nil {
		seed.Volume = want.Source.Handle.String()
	}
	if c.keyKnown || seed.Encryption == nil {
		return []*v1alpha1.MirrorSeed{&seed}
	}
	withoutKey := seed
	withoutKey.Encryption = nil
	return []*v1alpha1.MirrorSeed{&seed, &withoutKey}
}

// cloneObstacle says what the class asks for that a clone cannot have, and reports whether there is such a thing.
func (c content) cloneObstacle(want request.CreateVolume) (obstacle string, found bool) {
	wanted := backend.For(want.Kind, want.Backend, want.VolumeManager)
	switch {
	case c.withoutSnapshots != nil:
		return "a " + c.backend.Noun + " has no snapshots", true
	case c.backend != wanted:
		return fmt.Sprintf("the class has %s and the source has %s", request.Selector(wanted), request.Selector(c.backend)), true
	case c.keyFor(want) == nil && want.OnPool.Encryption != nil:
		return fmt.Sprintf("the class has parameter %s and the source has no key", request.ParameterEncryptionSecret), true
	case c.namesOtherBlockSize(want):
		return fmt.Sprintf("the class has %s %d and the source has %d", request.ParameterBlockSize, want.BlockSize, c.storage.VolBlockSize), true
	}
	return "", false
}

// namesOtherBlockSize reports whether both the source and the class name a block size, and the two differ.
func (c content) namesOtherBlockSize(want request.CreateVolume) bool {
	if c.storage == nil || c.storage.VolBlockSize == 0 {
		return false
	}
	return want.BlockSize != 0 && want.BlockSize != c.storage.VolBlockSize
}

// surelyAlike returns false if only the storage node can tell whether a clone suits the class: two Secrets may have
// the same key, and a clone need not name the block size that it has inherited.
func (c content) surelyAlike(want request.CreateVolume) bool {
	sameKey := ptr.Equal(c.keyFor(want), want.OnPool.Encryption)
	if c.storage == nil {
		return sameKey // The snapshot has outlived its volume, and is usually restored into the same class.
	}
	blockSize := cmp.Or(int64(c.storage.VolBlockSize), capacity.DefaultVolBlockSize)
	sameBlockSize := want.BlockSize == 0 || int64(want.BlockSize) == blockSize
	return sameBlockSize && sameKey
}
