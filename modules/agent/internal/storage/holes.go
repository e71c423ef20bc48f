package storage

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// HoleFinder is the part of a Driver whose volumes can be thin.
type HoleFinder interface {
	// Holes returns ranges of the volume that are not allocated, in order. No write that had completed
	// before the call is in one of them. The volume may have more holes.
	Holes(ctx context.Context, v v1alpha1.Slice) ([]v1alpha1.ByteRange, error)
}

// HoleList finds the largest holes between the allocated ranges of a volume, in bounded memory.
// The zero value is ready.
type HoleList struct {
	holes []v1alpha1.ByteRange
	// end is that of the last allocated range.
	end int64
}

// Allocated takes the next allocated range. They must come in order.
func (l *HoleList) Allocated(offset, length int64) error {
	if offset < l.end || offset+length < offset {
		return fmt.Errorf("%d bytes at offset %d are listed after a range that ends at %d", length, offset, l.end)
	}
	l.addUpTo(offset)
	if len(l.holes) >= 2*v1alpha1.MaxHoles {
		l.keepLargest()
	}
	l.end = offset + length
	return nil
}

// Finish returns the holes of a volume with so many bytes, after its last allocated range was given.
func (l *HoleList) Finish(size int64) []v1alpha1.ByteRange {
	l.addUpTo(size)
	l.keepLargest()
	slices.SortFunc(l.holes, func(a, b v1alpha1.ByteRange) int { return cmp.Compare(a.Offset, b.Offset) })
	return l.holes
}

func (l *HoleList) addUpTo(offset int64) {
	if offset > l.end {
		l.holes = append(l.holes, v1alpha1.ByteRange{Offset: l.end, Length: offset - l.end})
	}
}

func (l *HoleList) keepLargest() {
	slices.SortFunc(l.holes, func(a, b v1alpha1.ByteRange) int { return cmp.Compare(b.Length, a.Length) })
	l.holes = l.holes[:min(len(l.holes), v1alpha1.MaxHoles)]
}
