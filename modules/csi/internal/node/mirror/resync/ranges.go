package resync

import (
	"cmp"
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// run is a part of a chunk.
type run struct{ from, to int }

// runs cuts a length into units, and returns the units that match, with neighbours joined.
func runs(length, unit int, matches func(from, to int) bool) (found []run) {
	for from := 0; from < length; from += unit {
		to, last := min(from+unit, length), len(found)-1
		switch {
		case !matches(from, to):
		case last >= 0 && found[last].to == from:
			found[last].to = to
		default:
			found = append(found, run{from, to})
		}
	}
	return found
}

// merged sorts ranges that do not overlap, and joins neighbours.
func merged(all []v1alpha1.ByteRange) (found []v1alpha1.ByteRange) {
	slices.SortFunc(all, func(a, b v1alpha1.ByteRange) int { return cmp.Compare(a.Offset, b.Offset) })
	for _, r := range all {
		if last := len(found) - 1; last >= 0 && found[last].Offset+found[last].Length == r.Offset {
			found[last].Length += r.Length
		} else {
			found = append(found, r)
		}
	}
	return found
}

// covers reports whether one of the ranges contains an offset.
func covers(all []v1alpha1.ByteRange, offset int64) bool {
	return slices.ContainsFunc(all, func(r v1alpha1.ByteRange) bool { return r.Offset <= offset && offset < r.Offset+r.Length })
}

// chunksOf returns the offsets of the chunks that sorted ranges touch.
func chunksOf(sorted []v1alpha1.ByteRange) (chunks []int64) {
	for _, r := range sorted {
		for offset := r.Offset / record.ChunkSize * record.ChunkSize; offset < r.Offset+r.Length; offset += record.ChunkSize {
			chunks = append(chunks, offset)
		}
	}
	return slices.Compact(chunks)
}
