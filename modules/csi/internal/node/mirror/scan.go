package mirror

import (
	"context"
	"time"

	"golang.org/x/time/rate"
	"k8s.io/utils/ptr"
)

// chunkSize is what a job reads at once. Each step has as many chunks as its depth says.
const chunkSize = 1 << 20

// scan walks through the chunks of a volume in which one of the legs may have data.
type scan struct {
	legs    []Leg
	size    int64
	buffers *buffers
	// urgent: pods wait for its end, so its rate is not limited.
	urgent bool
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
	offset, equal := j.offset.Load(), j.holes.Load()
	work := workload{began: time.Now(), left: s.count(offset, equal)}
	for depth := (depth{chunks: 1}); offset < s.size; j.offset.Store(offset) {
		if answers := j.holes.Load(); answers != equal {
			equal, work.left = answers, s.count(offset, answers)
		}
		pairs, err := s.buffers.take(ctx, depth.chunks)
		if err != nil {
			return err
		}
		var visits []func() error
		for _, p := range pairs {
			if offset = s.next(offset, equal); offset < s.size {
				at, length := offset, min(chunkSize, s.size-offset)
				visits, offset = append(visits, func() error { return s.visit(at, p.a[:length], p.b[:length]) }), offset+length
			}
		}
		began := time.Now()
		if err = ctx.Err(); err == nil {
			err = together(visits...)
		}
		s.buffers.release(pairs)
		depth.note(len(visits), time.Since(began))
		if err == nil && s.stepped != nil {
			err = s.stepped(offset)
		}
		if err == nil && !s.urgent {
			err = v.limiter.WaitN(ctx, len(visits))
		}
		if err != nil {
			return err
		}
		work.done, work.left = work.done+len(visits), work.left-len(visits)
		j.workload.Store(new(work))
	}
	return nil
}

// newLimiter counts chunks. A rate of 0 is no limit.
func newLimiter(bytesPerSecond int64) *rate.Limiter {
	if bytesPerSecond == 0 {
		return rate.NewLimiter(rate.Inf, 0)
	}
	return rate.NewLimiter(rate.Limit(bytesPerSecond)/chunkSize, parallel)
}

// count returns how many chunks there are to visit from this one on.
func (s scan) count(offset int64, equal *[]holes) (chunks int) {
	for offset = s.next(offset, equal); offset < s.size; offset = s.next(offset+chunkSize, equal) {
		chunks++
	}
	return chunks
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
