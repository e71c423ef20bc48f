// Package extent has the arithmetic of regions on a drive.
package extent

import (
	"cmp"
	"slices"
)

// Range is a region in bytes, End excluded.
type Range struct{ Start, End int64 }

// Of returns the region from start up to end.
func Of(start, end int64) Range { return Range{start, end} }

// Size in bytes.
func (r Range) Size() int64 { return r.End - r.Start }

// Set is a set of bytes: sorted regions that neither overlap nor touch. Its methods
// return new sets.
type Set []Range

// Size in bytes.
func (all Set) Size() (bytes int64) {
	for _, r := range all {
		bytes += r.Size()
	}
	return bytes
}

// Plus is the union with more regions.
func (all Set) Plus(more ...Range) Set {
	sorted := slices.SortedFunc(slices.Values(slices.Concat(all, more)), func(a, b Range) int { return cmp.Compare(a.Start, b.Start) })
	var out Set
	for _, r := range sorted {
		switch last := len(out) - 1; {
		case r.Size() <= 0:
		case last >= 0 && r.Start <= out[last].End:
			out[last].End = max(out[last].End, r.End)
		default:
			out = append(out, r)
		}
	}
	return out
}

// Minus is the set without these regions.
func (all Set) Minus(less ...Range) Set {
	for _, l := range less {
		var rest []Range
		for _, r := range all {
			rest = append(rest, Range{r.Start, min(r.End, l.Start)}, Range{max(r.Start, l.End), r.End})
		}
		all = Set(nil).Plus(rest...)
	}
	return all
}

// Within is the part of the set that lies in the regions.
func (all Set) Within(regions ...Range) Set { return all.Minus(all.Minus(regions...)...) }

// First is the lowest bytes of the set, or all of it if it is smaller.
func (all Set) First(bytes int64) Set {
	var out Set
	for _, r := range all {
		if bytes <= 0 {
			break
		}
		r.End = min(r.End, r.Start+bytes)
		out, bytes = append(out, r), bytes-r.Size()
	}
	return out
}
