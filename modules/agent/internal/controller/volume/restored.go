package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

var errHandleUnknown = errors.New("the object was restored without the annotation " + v1alpha1.HandleAnnotation +
	", and waits for its PersistentVolume, which has the handle")

var errDuplicate = errors.New("another object has this volume's data")

// identified holds back a restored volume whose data cannot be named yet, since going on would create
// an empty volume, and one whose data is another object's.
func (r *Reconciler) identified(ctx context.Context, s *scope) *reconcileutil.Failure {
	if v1alpha1.AwaitsHandle(s.volume) {
		return provisionFailure(s, errHandleUnknown)
	}
	return provisionFailure(s, r.checkUnique(ctx, s.volume))
}

// checkUnique returns errDuplicate when a volume was both recovered and restored. The object that has
// found the data keeps it; before that, the older one does.
func (r *Reconciler) checkUnique(ctx context.Context, v v1alpha1.Slice) error {
	if !v1alpha1.Restored(v) || v.IsCarved() {
		return nil
	}
	all, err := objects.Volumes(ctx, r.Client)
	name := medium.Name(v)
	for _, other := range all {
		if other.GetUID() == v.GetUID() || medium.Name(other) != name {
			continue
		}
		age := cmp.Or(other.GetCreationTimestamp().Compare(v.GetCreationTimestamp().Time), cmp.Compare(other.GetName(), v.GetName()))
		if r.Latest(other).IsCarved() || age < 0 {
			return fmt.Errorf("%w: %s is %s; delete this object, which erases nothing", errDuplicate, name, objects.Name(other))
		}
	}
	return err
}

// restoredFormat replaces the format record that a restored volume has lost with its status. The
// volume counts as formatted, so that it never is again. A copy has the filesystem UUID of its first
// ancestor, which may be gone, and a recovered volume or the volume of a replica may be a copy.
func restoredFormat(v v1alpha1.Slice) *v1alpha1.FilesystemStatus {
	if !v1alpha1.Restored(v) || v.IsImported() || v.GetFilesystem() == "" {
		return nil
	}
	record := &v1alpha1.FilesystemStatus{Type: v.GetFilesystem(), UUID: v1alpha1.AnyFilesystemUUID, FormattedAt: new(v.GetCreationTimestamp())}
	if recovered, _ := medium.Recovered(v); recovered == "" && model.HandleOf(v) == v1alpha1.HandleOf(v) && v.GetSource() == (v1alpha1.VolumeSource{}) {
		record.UUID = identity.FilesystemUUID(string(v1alpha1.OriginalUID(v)))
	}
	return record
}
