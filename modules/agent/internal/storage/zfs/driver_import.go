package zfs

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// findImport finds the dataset that an imported volume adopts. It refuses one that another Volume
// has created, or has adopted under another name.
func (d *Driver) findImport(ctx context.Context, t target) (Volume, error) {
	found, err := d.ZFS.Find(ctx, t.pool, t.spec)
	switch {
	case errors.Is(err, ErrNotFound):
		return Volume{}, storage.Mark(storage.ErrImportNotFound, fmt.Errorf("pool %s has no dataset %s", t.pool, t.spec.Adopted))
	case errors.Is(err, ErrForeign):
		return Volume{}, storage.Mark(storage.ErrImportType, fmt.Errorf("type %s: %s is no %s", t.Spec.Type, t.spec.Adopted, Noun(t.spec.Filesystem)))
	case err != nil:
		return Volume{}, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	var all v1alpha1.VolumeList
	if err := d.Client.List(ctx, &all); err != nil {
		return Volume{}, fmt.Errorf("list volumes of this node: %w", err)
	}
	for i := range all.Items {
		other := &all.Items[i]
		if other.UID != t.UID && (string(v1alpha1.OriginalUID(other)) == found.UID || other.Status.DatasetGUID == found.GUID || other.UID == d.adopted[found.GUID]) {
			return Volume{}, storage.Mark(storage.ErrImportTaken, fmt.Errorf("%s is Volume %s", found.Dataset, other.Name))
		}
	}
	if d.adopted == nil {
		d.adopted = map[string]types.UID{}
	}
	d.adopted[found.GUID] = t.UID
	return found, nil
}
