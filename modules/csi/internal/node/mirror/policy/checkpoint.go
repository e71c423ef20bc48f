package policy

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// CheckpointPays reports whether a new checkpoint would spare a comparison half of its work, a 32nd of the volume, and
// 4 MiB. That is so when most of what was written since the last checkpoint is not being written any more. So neither
// an idle volume nor one with a steady working set causes requests to the API server.
//
// atCheckpoint and atLastSample are earlier counts of the gate. Either may be nil.
func CheckpointPays(now devmapper.Writes, atCheckpoint, atLastSample []uint64) bool {
	const leastShare, leastSaving = 32, 4 << 20
	dirty, recent := ChangedBytes(now, atCheckpoint), ChangedBytes(now, atLastSample)
	size := int64(len(now.Counts)) * now.Area
	return dirty-recent > max(recent, size/leastShare, leastSaving)
}

// ChangedBytes returns the size of the areas whose count differs from an earlier one.
func ChangedBytes(now devmapper.Writes, earlier []uint64) (bytes int64) {
	for i, count := range now.Counts {
		var before uint64
		if i < len(earlier) {
			before = earlier[i]
		}
		if count != before {
			bytes += now.Area
		}
	}
	return bytes
}

// BusyRanges returns ranges that cover each area with a request in flight. It joins neighbours until they fit a checkpoint.
func BusyRanges(w devmapper.Writes) []v1alpha1.ByteRange {
	for gap := int64(0); ; gap = 2*gap + w.Area {
		if ranges := joinBusyAreas(w, gap); len(ranges) <= v1alpha1.MaxBusyRanges {
			return ranges
		}
	}
}

func joinBusyAreas(w devmapper.Writes, gap int64) (ranges []v1alpha1.ByteRange) {
	for _, area := range w.Busy {
		offset, last := int64(area)*w.Area, len(ranges)-1
		if last >= 0 && offset <= ranges[last].Offset+ranges[last].Length+gap {
			ranges[last].Length = offset + w.Area - ranges[last].Offset
		} else {
			ranges = append(ranges, v1alpha1.ByteRange{Offset: offset, Length: w.Area})
		}
	}
	return ranges
}

// Invalidate takes a replica out of a checkpoint, which may be nil.
func Invalidate(c *v1alpha1.Checkpoint, replica string) {
	if c == nil {
		return
	}
	c.Replicas = slices.DeleteFunc(c.Replicas, func(name string) bool { return name == replica })
	maps.DeleteFunc(c.Behind, func(behind, ahead string) bool { return behind == replica || ahead == replica })
}

// MarkBehind notes in a checkpoint, which may be nil, that the flushed replicas which are no members any more lack only
// what the first member writes.
func MarkBehind(c *v1alpha1.Checkpoint, members, flushed []record.Leg) {
	ahead := members[0].Name
	if c == nil || !slices.Contains(c.Replicas, ahead) || !record.Has(flushed, ahead) {
		return
	}
	for _, leg := range flushed {
		if !record.Has(members, leg.Name) {
			c.Behind = labels.Merge(c.Behind, labels.Set{leg.Name: ahead})
		}
	}
}

// baselineOf returns nil if the checkpoint says nothing about a replica.
func baselineOf(c *v1alpha1.Checkpoint, members []record.Leg, replica string) *record.Baseline {
	if c == nil {
		return nil
	}
	if ahead := c.Behind[replica]; record.Has(members, ahead) {
		return &record.Baseline{ID: c.ID, Busy: c.Busy, Member: ahead, Behind: true}
	}
	for _, m := range members {
		if slices.Contains(c.Replicas, m.Name) && slices.Contains(c.Replicas, replica) {
			return &record.Baseline{ID: c.ID, Busy: c.Busy, Member: m.Name}
		}
	}
	return nil
}
