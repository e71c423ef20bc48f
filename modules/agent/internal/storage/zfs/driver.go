package zfs

import (
	"context"
	"errors"
	"fmt"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Driver stores volumes as zvols and datasets on the pools that this node owns.
type Driver struct {
	Owner
	// Secrets reads encryption keys in Namespace, one by one and without a cache.
	Secrets   client.Reader
	Namespace string

	// adopted maps the GUID of each dataset that this process has imported to its Volume, whose status
	// may not be in the cache yet.
	mu      sync.Mutex
	adopted map[string]types.UID
	// progress has a count of completed changes for the GUID of each pool.
	progress sync.Map
}

var (
	_ storage.Driver           = (*Driver)(nil)
	_ storage.Snapshotter      = (*Driver)(nil)
	_ storage.GroupSnapshotter = (*Driver)(nil)
	_ storage.Modifier         = (*Driver)(nil)
)

// target is a volume's object with its pool and the dataset that it asks for.
type target struct {
	*v1alpha1.Volume
	pool Pool
	spec Spec
}

// locate finds the pool of a volume. Before a change, the pool must also answer a read of its disks.
func (d *Driver) locate(ctx context.Context, volume v1alpha1.Slice, forChange bool) (target, error) {
	v := volume.(*v1alpha1.Volume)
	p, err := d.Pool(ctx, v.Spec.PoolGUID)
	if err == nil && forChange {
		err = d.ZFS.Check(ctx, p)
	}
	if err != nil {
		return target{}, storage.Mark(storage.ErrUnavailable, err)
	}
	return target{v, p, d.specOf(v)}, nil
}

// locateForGrowth is locate for what placement does not see: snapshots and expansions.
func (d *Driver) locateForGrowth(ctx context.Context, volume v1alpha1.Slice) (target, error) {
	t, err := d.locate(ctx, volume, true)
	if err != nil {
		return target{}, err
	}
	var all v1alpha1.VolumeList
	if err := d.Client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return target{}, fmt.Errorf("list the volumes of pool %s: %w", t.pool, err)
	}
	for i := range all.Items {
		if v := &all.Items[i]; v.Spec.PoolGUID == t.Spec.PoolGUID && !v1alpha1.MayHoldData(v) && !v1alpha1.Deleting(v) && !v.IsImported() {
			t.pool.Placed = append(t.pool.Placed, d.specOf(v))
		}
	}
	return t, nil
}

// specOf is the dataset that the volume asks for.
func (d *Driver) specOf(v *v1alpha1.Volume) Spec {
	uid := string(v1alpha1.OriginalUID(v))
	s := Spec{
		ID: identity.ExternalID(uid), UID: uid, SizeBytes: v.Spec.Capacity,
		BlockSize: v.Spec.VolBlockSize, RecordSize: v.Spec.RecordSize, Compression: v.Spec.Compression,
		Filesystem: v.Spec.Type == v1alpha1.VolumeFilesystem, Thin: v.Spec.Thin, Unwritten: model.IsSeed(v),
	}
	if v.Spec.Adopts != nil {
		s.Adopted = string(v.Spec.Adopts.Dataset)
	}
	if e := v.Spec.Encryption; e != nil {
		s.Key = func(ctx context.Context) ([]byte, error) { return d.key(ctx, e.SecretName) }
	}
	return s
}

func (d *Driver) key(ctx context.Context, name string) ([]byte, error) {
	secret, at := &corev1.Secret{}, client.ObjectKey{Namespace: d.Namespace, Name: name}
	switch err := d.Secrets.Get(ctx, at, secret); {
	case apierrors.IsForbidden(err):
		return nil, fmt.Errorf("the agent may not read Secret %s: name it in agent.encryptionSecrets of the chart", at)
	case err != nil:
		return nil, fmt.Errorf("read Secret %s: %w", at, err)
	case len(secret.Data[v1alpha1.EncryptionKeyField]) == 0:
		return nil, fmt.Errorf("field %q of Secret %s is empty", v1alpha1.EncryptionKeyField, at)
	}
	return secret.Data[v1alpha1.EncryptionKeyField], nil
}

// Find implements storage.Driver.
func (d *Driver) Find(ctx context.Context, v v1alpha1.Slice) (storage.Device, error) {
	ctx, cancel := context.WithTimeout(ctx, changeTimeout)
	defer cancel()
	t, err := d.locate(ctx, v, false)
	if err != nil {
		return storage.Device{}, err
	}
	found, err := d.ZFS.Find(ctx, t.pool, t.spec)
	if err := t.checkRecorded(found, err); err != nil {
		return storage.Device{}, err
	}
	return d.activate(ctx, t, found)
}

// checkRecorded turns the result of a search into ErrLost unless it is the recorded dataset.
func (t target) checkRecorded(found Volume, err error) error {
	switch guid := t.Status.DatasetGUID; {
	case errors.Is(err, ErrNotFound), errors.Is(err, ErrForeign):
		return fmt.Errorf("%w: GUID %s: %w", storage.ErrLost, guid, err)
	case err == nil && guid != "" && found.GUID != guid:
		return fmt.Errorf("%w: %s has GUID %s, and %s is recorded", storage.ErrLost, found.Dataset, found.GUID, guid)
	}
	return err
}

// activate loads the dataset's key and waits for the device of a zvol.
func (d *Driver) activate(ctx context.Context, t target, found Volume) (storage.Device, error) {
	out := storage.Device{ID: found.GUID, Name: found.Dataset, SizeBytes: found.SizeBytes, Zeroed: t.IsZeroed(), Attributes: t.GetAttributes()}
	if !SameCompression(found.Compression, t.spec.Compression) {
		out.Attributes.Compression = found.Compression
	}
	if err := d.ZFS.Unlock(ctx, t.pool, found, t.spec.Key); err != nil {
		return out, err
	}
	if found.Filesystem {
		out.Path = found.Dataset
		return out, nil
	}
	device, err := d.ZFS.Device(ctx, found)
	switch {
	case err != nil:
		return out, err
	case device.SizeBytes < found.SizeBytes:
		return out, fmt.Errorf("%s has %d bytes, and ZFS says %d", device.Path, device.SizeBytes, found.SizeBytes)
	}
	out.Path = device.Path
	return out, nil
}

// Create implements storage.Driver. For an imported volume it finds the dataset and changes nothing.
func (d *Driver) Create(ctx context.Context, v v1alpha1.Slice, from *objects.Source) (storage.Device, error) {
	ctx, cancel := d.untilStalled(ctx, v)
	defer cancel()
	t, err := d.locate(ctx, v, true)
	if err != nil {
		return storage.Device{}, err
	}
	t.spec.Label = medium.LabelOf(v).String()
	var created Volume
	switch {
	case t.IsImported():
		created, err = d.findImport(ctx, t)
	case from != nil:
		created, err = d.clone(ctx, t, from)
	default:
		created, err = d.ZFS.Create(ctx, t.pool, t.spec)
	}
	if err != nil {
		return storage.Device{}, err
	}
	return d.activate(ctx, t, created)
}

// Expand implements storage.Driver.
func (d *Driver) Expand(ctx context.Context, v v1alpha1.Slice) (int64, error) {
	ctx, cancel := d.untilStalled(ctx, v)
	defer cancel()
	t, err := d.locateForGrowth(ctx, v)
	if err != nil {
		return 0, err
	}
	expanded, err := d.ZFS.Grow(ctx, t.pool, t.spec)
	return expanded.SizeBytes, err
}

// Modify implements storage.Modifier.
func (d *Driver) Modify(ctx context.Context, v v1alpha1.Slice, _ storage.Device) error {
	ctx, cancel := d.untilStalled(ctx, v)
	defer cancel()
	t, err := d.locate(ctx, v, false)
	if err == nil {
		_, err = d.ZFS.Modify(ctx, t.pool, t.spec)
	}
	return err
}

// Delete implements storage.Driver. A dataset that was never recorded is found by its UIDProperty.
func (d *Driver) Delete(ctx context.Context, v v1alpha1.Slice) error {
	ctx, cancel := d.untilStalled(ctx, v)
	defer cancel()
	t, err := d.locate(ctx, v, true)
	if err != nil {
		return err
	}
	var dependants *DependantsError
	switch err := d.ZFS.Destroy(ctx, t.pool, t.spec, t.Status.DatasetGUID); {
	case errors.As(err, &dependants):
		return d.describe(ctx, dependants)
	case errors.Is(err, ErrForeign), errors.Is(err, ErrDependants):
		return fmt.Errorf("%w: %w", storage.ErrBlocked, err)
	case err != nil || t.Spec.SourceVolume == nil || t.IsCarved():
		return err
	}
	return d.ZFS.DestroySnapshot(ctx, t.pool, t.temporarySnapshot())
}

// Scan implements storage.Driver. Imported volumes are read one by one.
func (d *Driver) Scan(ctx context.Context) storage.Lookup {
	type contents struct {
		pool     Pool
		datasets map[string]Volume
		err      error
	}
	pools := map[v1alpha1.PoolGUID]*contents{}
	read := func(guid v1alpha1.PoolGUID) *contents {
		if pools[guid] != nil {
			return pools[guid]
		}
		c := &contents{datasets: map[string]Volume{}}
		var sample Sample
		if c.pool, c.err = d.Pool(ctx, guid); c.err == nil {
			sample, c.err = d.ZFS.Sample(ctx, c.pool)
		}
		for _, v := range sample.Volumes {
			c.datasets[v.Dataset] = v
		}
		pools[guid] = c
		return c
	}
	return func(volume v1alpha1.Slice) (path string, err error) {
		v := volume.(*v1alpha1.Volume)
		c := read(v.Spec.PoolGUID)
		if c.err != nil {
			return "", c.err
		}
		t := target{v, c.pool, d.specOf(v)}
		found := c.datasets[t.spec.On(t.pool)]
		if v.IsImported() {
			found, err = d.ZFS.Find(ctx, t.pool, t.spec)
		} else if found.UID != t.spec.UID {
			err = ErrNotFound
		}
		if err := t.checkRecorded(found, err); err != nil {
			return "", err
		}
		device, err := d.activate(ctx, t, found)
		return device.Path, err
	}
}
