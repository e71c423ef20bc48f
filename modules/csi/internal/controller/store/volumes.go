package store

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/await"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
)

// VolumeKind returns the objects of a kind of volume that package request accepts.
func (s *Store) VolumeKind(kind v1alpha1.VolumeKind) *Kind[v1alpha1.Slice] {
	for _, k := range s.VolumeKinds {
		if k.Name == string(kind) {
			return k
		}
	}
	return nil
}

// WatchVolume begins to follow a volume's object. The caller closes the watch.
func (s *Store) WatchVolume(v v1alpha1.Slice) *Watch[v1alpha1.Slice] {
	return s.VolumeKind(v.GetReference().Kind).Watch(v.GetName())
}

// ReadVolume returns exactly the object that a handle names, or nil.
func (s *Store) ReadVolume(ctx context.Context, reader client.Reader, h handle.Handle) (v1alpha1.Slice, error) {
	kind := s.VolumeKind(v1alpha1.VolumeKind(h.Kind))
	v, err := kind.Get(ctx, reader, h.Name)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read %s: %w", kind.describe(h.Name), err)
	}
	if v1alpha1.OriginalUID(v) != types.UID(h.UID) {
		return nil, nil
	}
	return v, nil
}

// ExistingVolume is FindVolume for calls that need the volume. It refuses a volume that does not exist.
func (s *Store) ExistingVolume(ctx context.Context, h handle.Handle) (v1alpha1.Slice, error) {
	v, _, err := s.FindVolume(ctx, h)
	if err != nil {
		return nil, err
	}
	return existing(v, h)
}

// ExistingLiveVolume is ExistingVolume without the cache.
func (s *Store) ExistingLiveVolume(ctx context.Context, h handle.Handle) (v1alpha1.Slice, error) {
	// The mirror is read first, because it takes its origin over before that is marked as a replica.
	m, err := readMirrorOver(ctx, s.Live, h)
	if err != nil {
		return nil, err
	}
	if m != nil {
		return existing(m, h)
	}
	v, err := s.findLiveVolume(ctx, h)
	if err != nil {
		return nil, err
	}
	return existing(v, h)
}

func existing(v v1alpha1.Slice, h handle.Handle) (v1alpha1.Slice, error) {
	if v == nil || v1alpha1.OnlySnapshotsRemain(v) {
		return nil, refusal.Newf(refusal.ErrNotFound, "volume %s does not exist", h)
	}
	return v, nil
}

// FindVolume returns the object that a handle stands for, and reports whether the cache has it. Once a mirror has
// taken a volume over, the object is that mirror. The object is nil if the API server says that the volume is gone.
func (s *Store) FindVolume(ctx context.Context, h handle.Handle) (v v1alpha1.Slice, cached bool, err error) {
	v, err = s.findCachedVolume(ctx, h)
	if err != nil {
		return nil, false, err
	}
	if v != nil {
		return v, true, nil
	}
	v, err = s.findLiveVolume(ctx, h)
	return v, false, err
}

// findCachedVolume prefers a mirror, because the cache may show the mirror before it shows that the origin is a replica.
func (s *Store) findCachedVolume(ctx context.Context, h handle.Handle) (v1alpha1.Slice, error) {
	v, err := s.ReadVolume(ctx, s.Client, h)
	if err != nil {
		return nil, err
	}
	m, err := readMirrorOver(ctx, s.Client, h)
	if err != nil {
		return nil, err
	}
	if m != nil {
		return m, nil
	}
	if v == nil || IsOrigin(v) {
		return nil, nil
	}
	return v, nil
}

func (s *Store) findLiveVolume(ctx context.Context, h handle.Handle) (v1alpha1.Slice, error) {
	v, err := s.ReadVolume(ctx, s.Live, h)
	if err != nil {
		return nil, err
	}
	if v != nil && !IsOrigin(v) {
		return v, nil
	}
	m, err := readMirrorOver(ctx, s.Live, h)
	if err != nil {
		return nil, err
	}
	if m != nil {
		return m, nil
	}
	if v != nil && !v1alpha1.Deleting(v) {
		return nil, refusal.Newf(refusal.ErrNotYet, "%s %s is a replica that may be stale, and its VolumeMirror is missing; restore that object", h.Kind, h.Name)
	}
	return nil, nil
}

// ListVolumes lists the volumes of all kinds in no order, without replicas.
// The objects are the cache's own and must not be changed.
func (s *Store) ListVolumes(ctx context.Context) ([]v1alpha1.Slice, error) {
	var all []v1alpha1.Slice
	collect := func(o runtime.Object) error {
		v := o.(v1alpha1.Slice)
		if _, isReplica := v1alpha1.ReplicaOf(v); !isReplica {
			all = append(all, v)
		}
		return nil
	}
	// The cache has only the partitions of the driver's namespace.
	for _, list := range []client.ObjectList{&v1alpha1.NVMePartitionList{}, &v1alpha1.VolumeList{}, &v1alpha1.VolumeMirrorList{}} {
		if err := s.Client.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
			return nil, fmt.Errorf("list volumes: %w", err)
		}
		if err := meta.EachListItem(list, collect); err != nil {
			return nil, fmt.Errorf("list volumes: %w", err)
		}
	}
	return all, nil
}

// PatchVolume changes the spec of exactly the version that was read. If that version is out of date, PatchVolume
// changes nothing and returns the newest one. The argument action names the change in an error.
func (s *Store) PatchVolume(ctx context.Context, v v1alpha1.Slice, action string, change func(v1alpha1.Slice)) (v1alpha1.Slice, error) {
	result := CopyVolume(v)
	change(result)
	err := s.Client.Patch(ctx, result, PatchFrom(v))
	if apierrors.IsConflict(err) {
		result, err = s.VolumeKind(v.GetReference().Kind).Get(ctx, s.Live, v.GetName())
	}
	if apierrors.IsNotFound(err) {
		return nil, await.ErrVanished
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", action, err)
	}
	if result.GetUID() != v.GetUID() {
		return nil, await.ErrVanished
	}
	return result, nil
}

// CopyVolume returns a deep copy of a volume's object.
func CopyVolume(v v1alpha1.Slice) v1alpha1.Slice { return v.DeepCopyObject().(v1alpha1.Slice) }

// UsableBytes returns how many bytes the volume's user has.
func UsableBytes(v v1alpha1.Slice) int64 {
	return max(0, v.GetActualSize()-v1alpha1.SecurityOf(v).Overhead())
}

// Shared returns the handle by which the clients of a shared volume know it.
func Shared(h handle.Handle) handle.Handle {
	h.Shared = true
	return h
}
