package gpt

import (
	"cmp"
	"slices"
)

// span is a region in bytes, end excluded.
type span struct{ start, end int64 }

func (s span) size() int64 { return s.end - s.start }

// spans is a set of bytes: sorted regions that neither overlap nor touch. Its methods
// return new sets.
type spans []span

func (all spans) size() (bytes int64) {
	for _, s := range all {
		bytes += s.size()
	}
	return bytes
}

func (all spans) plus(more ...span) spans {
	sorted := slices.SortedFunc(slices.Values(slices.Concat(all, more)), func(a, b span) int { return cmp.Compare(a.start, b.start) })
	var out spans
	for _, s := range sorted {
		switch last := len(out) - 1; {
		case s.size() <= 0:
		case last >= 0 && s.start <= out[last].end:
			out[last].end = max(out[last].end, s.end)
		default:
			out = append(out, s)
		}
	}
	return out
}

func (all spans) minus(less ...span) spans {
	for _, l := range less {
		var rest []span
		for _, s := range all {
			rest = append(rest, span{s.start, min(s.end, l.start)}, span{max(s.start, l.end), s.end})
		}
		all = spans(nil).plus(rest...)
	}
	return all
}

// within is the part of the set that lies in the regions.
func (all spans) within(regions ...span) spans { return all.minus(all.minus(regions...)...) }
