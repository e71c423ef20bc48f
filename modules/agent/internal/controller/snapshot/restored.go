package snapshot

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

var errHandleUnknown = errors.New("the object was restored without the annotation " + v1alpha1.HandleAnnotation +
	"; set that to the snapshotHandle of its VolumeSnapshotContent")

// find looks for the snapshot of a restored object. Taking it again would give it newer data.
func (r *Reconciler) find(ctx context.Context, s *v1alpha1.Snapshot) ([]member, error) {
	source, err := objects.Referenced(ctx, r.Client, s.Spec.Source)
	onPool := s.Spec.Source.Kind == v1alpha1.KindVolume
	switch gone := errors.Is(err, objects.ErrSourceGone); {
	case gone && onPool:
		source = &v1alpha1.Volume{}
	case gone:
		return nil, fmt.Errorf("%w: NVMePartition %s, which names the drive, is not restored yet", objects.ErrSourceNotReady, s.Spec.Source.Name)
	case err != nil:
		return nil, err
	case !onPool && !meta.IsStatusConditionTrue(source.GetConditions(), v1alpha1.ConditionClaimAuthorized):
		return nil, fmt.Errorf("%w: the drive of %s is not claimed yet", objects.ErrSourceNotReady, objects.Name(source))
	}
	driver, err := r.snapshotter(source)
	if err != nil {
		return nil, err
	}
	m := member{object: s}
	var saved bool
	if m.filesystem, saved = s.SavedFilesystem(); !saved {
		m.filesystem = source.GetFilesystemStatus()
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	m.taken, err = driver.FindSnapshot(ctx, source, s)
	return []member{m}, err
}
