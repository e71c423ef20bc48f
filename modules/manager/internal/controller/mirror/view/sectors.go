package view

import (
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// SectorSize returns the sector size that pods see of a volume in bytes, or 0 while that is not known.
//
// Until the size is recorded on the mirror, it is that of the volume's source, or the largest among its replicas. A stale
// replica counts too: it was either among the first ones, or was placed for the size that the volume had.
func SectorSize(v *Volume) int64 {
	if recorded := v1alpha1.SectorSizeOf(v.Mirror); recorded > 0 {
		return recorded
	}
	var size int64
	if v.Source != nil {
		size = SectorSize(v.Source)
	}
	for _, r := range v.NotRemoving() {
		object := r.Facts().Object
		if object == nil || r.IsCloneTarget() {
			continue
		}
		ofReplica := model.StorageOf(object).SectorSize
		if ofReplica == 0 && r.Current() {
			return 0 // SPDK does not report it, so the other replicas were placed without a limit
		}
		size = max(size, ofReplica)
	}
	return size
}
