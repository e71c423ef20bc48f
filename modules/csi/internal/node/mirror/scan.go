package mirror

import (
	"context"
	"time"

	"k8s.io/utils/ptr"
)

const (
	// A job reads chunks, up to parallel of them in one step.
	chunkSize = 1 << 20
	parallel  = 4
	// A request of a pod may wait behind a whole step. So steps that take longer than this get fewer chunks.
	longestStep = 500 * time.Millisecond
)

// scan walks through the chunks of a volume in which one of the legs may have data.
type scan struct {
	legs []Leg
	size int64
	// baseline may be nil. The first leg is its Member.
	baseline *baseline
	// visit gets two buffers of the chunk's size.
	visit func(offset int64, a, b []byte) error
	// skips and stepped may be nil. stepped is called when all chunks below an offset were visited.
	skips   func(offset int64) bool
	stepped func(offset int64) error
}

// scan begins at the job's offset.
func (v *volume) scan(ctx context.Context, j *job, s scan) error {
	if j.offset.Load() >= s.size {
		return nil
	}
	v.askForHoles(ctx, j, s)
	var buffers [][]byte
	for offset, width := j.offset.Load(), 1; offset < s.size; j.offset.Store(offset) {
		var visits []func() error
		for i := range width {
			if offset = s.next(offset, j.holes.Load()); offset >= s.size {
				break
			}
			if i == len(buffers) {
				buffers = append(buffers, newBuffer(2*chunkSize))
			}
			at, length := offset, min(chunkSize, s.size-offset)
			visits, offset = append(visits, func() error { return s.visit(at, buffers[i][:length], buffers[i][chunkSize:][:length]) }), offset+length
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		began := time.Now()
		err := together(visits...)
		if took := time.Since(began); took > longestStep {
			width = max(1, width/2)
		} else if took < longestStep/2 {
			width = min(parallel, width+1)
		}
		if err == nil && s.stepped != nil {
			err = s.stepped(offset)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// next returns the first chunk to visit from this one on, or the size.
func (s scan) next(offset int64, equal *[]holes) int64 {
	for before := int64(-1); offset != before && offset < s.size; {
		before = offset
		for _, ranges := range ptr.Deref(equal, nil) {
			offset = ranges.skip(offset, s.size)
		}
		if offset < s.size && s.skips != nil && s.skips(offset) {
			offset += chunkSize
		}
	}
	return min(offset, s.size)
}
