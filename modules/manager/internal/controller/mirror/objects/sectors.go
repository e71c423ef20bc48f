package objects

import (
	"strconv"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// smallestSector needs no record, because no replica with larger sectors is ever added to such a volume.
const smallestSector = 512

// recordSectorSize annotates a mirror with its sector size, which then outlives the replicas that it was derived from.
// A clone gets it while its source is still known.
func recordSectorSize(v *view.Volume) (change Change, needed bool) {
	if v.Deleting() || v1alpha1.SectorSizeOf(v.Mirror) > 0 {
		return Change{}, false
	}
	known := !v.Creating() || v.Source != nil
	size := view.SectorSize(v)
	if !known || size <= smallestSector {
		return Change{}, false
	}
	annotated := v.Mirror.DeepCopy()
	annotate(annotated, v1alpha1.BlockSizeAnnotation, strconv.FormatInt(size, 10))
	return Change{Action: Patch, Object: annotated, Base: v.Mirror}, true
}
