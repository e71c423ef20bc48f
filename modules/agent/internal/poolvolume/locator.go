package poolvolume

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/pool"
	"github.com/distort-io/distort/modules/agent/internal/volume"
	"github.com/distort-io/distort/modules/agent/internal/zfs"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// ErrLost: the recorded dataset is not on its pool, or another one has its name.
var ErrLost = errors.New("recorded dataset is not on its pool")

// Locator finds the devices of volumes on the pools that this node owns.
type Locator struct {
	Pools *pool.Owner
	ZFS   *zfs.Manager
	// Secrets reads keys in Namespace, one by one and past any cache.
	Secrets   client.Reader
	Namespace string
}

var _ volume.Finder = (*Locator)(nil)

// specOf is the dataset that the volume asks for.
func (l *Locator) specOf(v *v1alpha1.Volume) zfs.Spec {
	s := zfs.Spec{
		ID: identity.ExternalID(string(v.UID)), UID: string(v.UID), SizeBytes: v.Spec.Capacity,
		BlockSize: v.Spec.VolBlockSize, RecordSize: v.Spec.RecordSize, Compression: v.Spec.Compression,
		Filesystem: v.Spec.Type == v1alpha1.VolumeFilesystem,
	}
	if v.Spec.Adopts != nil {
		s.Adopted = string(v.Spec.Adopts.Dataset)
	}
	if e := v.Spec.Encryption; e != nil {
		s.Key = func(ctx context.Context) ([]byte, error) { return l.key(ctx, e.SecretName) }
	}
	return s
}

func (l *Locator) key(ctx context.Context, name string) ([]byte, error) {
	secret, at := &corev1.Secret{}, client.ObjectKey{Namespace: l.Namespace, Name: name}
	switch err := l.Secrets.Get(ctx, at, secret); {
	case apierrors.IsForbidden(err):
		return nil, fmt.Errorf("the agent may not read Secret %s: name it in agent.encryptionSecrets of the chart", at)
	case err != nil:
		return nil, fmt.Errorf("read Secret %s: %w", at, err)
	case len(secret.Data[v1alpha1.EncryptionKeyField]) == 0:
		return nil, fmt.Errorf("field %q of Secret %s is empty", v1alpha1.EncryptionKeyField, at)
	}
	return secret.Data[v1alpha1.EncryptionKeyField], nil
}

// open makes the dataset readable and returns what is exported of it: the device of a
// zvol, which is awaited, or the name of a filesystem.
func (l *Locator) open(ctx context.Context, v *v1alpha1.Volume, p zfs.Pool, z zfs.Volume) (zfs.Device, error) {
	if err := l.ZFS.Unlock(ctx, p, z, l.specOf(v).Key); err != nil {
		return zfs.Device{}, err
	}
	if z.Filesystem {
		return zfs.Device{Path: z.Dataset, SizeBytes: z.SizeBytes}, nil
	}
	return l.ZFS.Device(ctx, z)
}

// find returns the volume's dataset, which must be the recorded one: ErrLost.
func (l *Locator) find(ctx context.Context, v *v1alpha1.Volume, p zfs.Pool) (zfs.Volume, error) {
	z, err := l.ZFS.Find(ctx, p, l.specOf(v))
	return recordedOne(v, z, err)
}

// recordedOne holds what was found against what is recorded.
func recordedOne(v *v1alpha1.Volume, z zfs.Volume, err error) (zfs.Volume, error) {
	guid := v.Status.DatasetGUID
	switch {
	case errors.Is(err, zfs.ErrNotFound), errors.Is(err, zfs.ErrForeign):
		return zfs.Volume{}, fmt.Errorf("%w: GUID %s: %w", ErrLost, guid, err)
	case err != nil:
		return zfs.Volume{}, err
	case guid != "" && z.GUID != guid:
		return zfs.Volume{}, fmt.Errorf("%w: %s has GUID %s, and %s is recorded", ErrLost, z.Dataset, z.GUID, guid)
	}
	return z, nil
}

// Device implements volume.Finder.
func (l *Locator) Device(ctx context.Context, s v1alpha1.Slice) (string, error) {
	v, err := volumeOf(s)
	if err != nil {
		return "", err
	}
	p, err := l.Pools.Pool(ctx, v.Spec.PoolGUID)
	if err != nil {
		return "", err
	}
	z, err := l.find(ctx, v, p)
	if err != nil {
		return "", err
	}
	d, err := l.open(ctx, v, p, z)
	return d.Path, err
}

// Survey implements volume.Finder: one read of each pool, and of each imported volume.
func (l *Locator) Survey(ctx context.Context) func(v1alpha1.Slice) (string, error) {
	type view struct {
		pool   zfs.Pool
		byName map[string]zfs.Volume
		err    error
	}
	seen := map[v1alpha1.PoolGUID]view{}
	look := func(guid v1alpha1.PoolGUID) view {
		p, err := l.Pools.Pool(ctx, guid)
		if err != nil {
			return view{err: err}
		}
		sample, err := l.ZFS.Sample(ctx, p)
		out := view{pool: p, byName: map[string]zfs.Volume{}, err: err}
		for _, z := range sample.Volumes {
			out.byName[z.Dataset] = z
		}
		return out
	}
	return func(s v1alpha1.Slice) (string, error) {
		v, err := volumeOf(s)
		if err != nil {
			return "", err
		}
		guid := v.Spec.PoolGUID
		if _, known := seen[guid]; !known {
			seen[guid] = look(guid)
		}
		if err := seen[guid].err; err != nil {
			return "", err
		}
		spec := l.specOf(v)
		z := seen[guid].byName[spec.On(seen[guid].pool)]
		if v.IsImported() {
			z, err = l.ZFS.Find(ctx, seen[guid].pool, spec)
		} else if z.UID != spec.UID {
			err = zfs.ErrNotFound
		}
		if z, err = recordedOne(v, z, err); err != nil {
			return "", err
		}
		d, err := l.open(ctx, v, seen[guid].pool, z)
		return d.Path, err
	}
}

func volumeOf(s v1alpha1.Slice) (*v1alpha1.Volume, error) {
	v, ok := s.(*v1alpha1.Volume)
	if !ok {
		return nil, fmt.Errorf("%w: %s is not on a pool", volume.ErrNoFinder, volume.Name(s))
	}
	return v, nil
}
