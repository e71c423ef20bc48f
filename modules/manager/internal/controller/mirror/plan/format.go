package plan

import (
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// takeFormat gives the volume a format record, which may be nil, if it has none. The record of a finished format also
// replaces that of a format which was only begun, because a node would repeat such a format.
func takeFormat(status *v1alpha1.VolumeMirrorStatus, record *v1alpha1.FilesystemStatus) {
	if record == nil || view.Formatted(status.Filesystem) {
		return
	}
	if status.Filesystem == nil || view.Formatted(record) {
		status.Filesystem = record.DeepCopy()
	}
}

// recoverFormat gives a volume that was copied or restored the format record of its current replica.
func recoverFormat(v *view.Volume) {
	status := &v.Mirror.Status
	for _, r := range v.In(v1alpha1.ReplicaCurrent) {
		if object := r.Facts().Object; object != nil {
			takeFormat(status, object.GetFilesystemStatus())
		}
	}
	if status.Filesystem == nil {
		return
	}
	// Agents of 0.1.0 derive the UUID from the UID of a restored replica, with which no filesystem was ever created.
	for _, r := range status.Replicas {
		isOrigin := r.Name == v.Mirror.Name
		if !isOrigin && status.Filesystem.UUID == identity.FilesystemUUID(string(r.UID)) {
			status.Filesystem.UUID = v1alpha1.AnyFilesystemUUID
		}
	}
}
