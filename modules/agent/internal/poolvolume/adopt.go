package poolvolume

import (
	"context"
	"errors"
	"fmt"

	"github.com/distort-io/distort/modules/agent/internal/zfs"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// adopt finds the dataset that an imported volume is to stand for, and changes nothing
// of it. Under another name, or as its maker, another Volume may have it already.
func (r *Reconciler) adopt(ctx context.Context, s *scope) (zfs.Volume, error) {
	refuse := func(reason string, remedy remedy, err error) (zfs.Volume, error) {
		return zfs.Volume{}, &failure{v1alpha1.ConditionProvisioned, reason, remedy, err}
	}
	z, err := r.Locator.ZFS.Find(ctx, s.pool, r.Locator.specOf(s.volume))
	switch {
	case errors.Is(err, zfs.ErrNotFound):
		return refuse(v1alpha1.ReasonDatasetNotFound, waitForHost, fmt.Errorf("pool %s has no dataset %s", s.pool, s.volume.Spec.Adopts.Dataset))
	case errors.Is(err, zfs.ErrForeign):
		return refuse(v1alpha1.ReasonDatasetTypeMismatch, needsPerson, fmt.Errorf("type %s: %s is no %s", s.volume.Spec.Type, s.volume.Spec.Adopts.Dataset, s.noun()))
	case err != nil:
		return zfs.Volume{}, err
	}
	var all v1alpha1.VolumeList
	if err := r.Client.List(ctx, &all); err != nil {
		return zfs.Volume{}, fmt.Errorf("list volumes of this node: %w", err)
	}
	for i := range all.Items {
		if other := r.Latest(&all.Items[i]); string(other.UID) == z.UID || other.Status.DatasetGUID == z.GUID {
			return refuse(v1alpha1.ReasonAlreadyAdopted, needsPerson, fmt.Errorf("%s is Volume %s", z.Dataset, other.Name))
		}
	}
	return z, nil
}
