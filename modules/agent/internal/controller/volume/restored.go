package volume

import (
	"context"
	"errors"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

var errHandleUnknown = errors.New("the object was restored without the annotation " + v1alpha1.HandleAnnotation +
	", and waits for its PersistentVolume, which has the handle")

// identified holds back a restored volume whose data cannot be named yet. Going on would create an
// empty volume.
func identified(_ context.Context, s *scope) *reconcileutil.Failure {
	if v1alpha1.AwaitsHandle(s.volume) {
		return provisionFailure(s, errHandleUnknown)
	}
	return nil
}

// restoredFormat replaces the format record that a restored volume has lost with its status. The
// volume counts as formatted, so that it never is again. A copy has the filesystem UUID of its first
// ancestor, which may be gone.
func restoredFormat(v v1alpha1.Slice) *v1alpha1.FilesystemStatus {
	if !v1alpha1.Restored(v) || v.IsImported() || v.GetFilesystem() == "" {
		return nil
	}
	record := &v1alpha1.FilesystemStatus{Type: v.GetFilesystem(), UUID: v1alpha1.AnyFilesystemUUID, FormattedAt: new(v.GetCreationTimestamp())}
	if v.GetSource() == (v1alpha1.VolumeSource{}) {
		record.UUID = identity.FilesystemUUID(string(v1alpha1.OriginalUID(v)))
	}
	return record
}
