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
		if object := r.Facts().Object; object != nil && !r.IsCloneTarget() {
			size = max(size, model.StorageOf(object).SectorSize)
		}
	}
	return size
}
