package resync

import (
	"context"
	"time"

	"golang.org/x/time/rate"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// scan visits the chunks of a volume in order, several at a time.
type scan struct {
	size    int64
	buffers *buffers
	limiter *rate.Limiter
	meter   *Meter
	holes   Holes
	// maySkip gets the offset of a chunk, and the answers to holes, which are nil until they arrive.
	maySkip func(offset int64, answers []v1alpha1.Holes) bool
	visit   visitor
	// stepped is called when all chunks below an offset were visited or skipped. It may be nil.
	stepped func(offset int64) error
}

func (s scan) run(ctx context.Context) error {
	offset := s.next(0, nil)
	s.meter.offset.Store(offset)
	if offset == s.size {
		return nil
	}
	arriving := s.askForHoles(ctx)
	var answers []v1alpha1.Holes
	select {
	case answers = <-arriving:
	case <-time.After(s.holes.Wait):
	}
	work := workload{began: time.Now(), left: s.count(offset, answers)}
	depth := depth{chunks: 1}
	for offset < s.size {
		if len(arriving) > 0 {
			answers = <-arriving
			work.left = s.count(offset, answers)
		}
		visited, end, err := s.step(ctx, offset, answers, &depth)
		if err != nil {
			return err
		}
		if s.stepped != nil {
			if err := s.stepped(end); err != nil {
				return err
			}
		}
		if err := s.limiter.WaitN(ctx, visited); err != nil {
			return err
		}
		offset = end
		work.done += visited
		work.left -= visited
		s.meter.workload.Store(new(work))
		s.meter.offset.Store(offset)
	}
	return nil
}

// askForHoles returns a channel that gets the answers, or nil if there are none.
func (s scan) askForHoles(ctx context.Context) <-chan []v1alpha1.Holes {
	arriving := make(chan []v1alpha1.Holes, 1)
	go func() {
		answers, err := s.holes.Ask(ctx)
		if err != nil {
			answers = nil // everything is read
		}
		arriving <- answers
	}()
	return arriving
}

// step visits the next few chunks at once. It returns their number, and the offset after the last one.
func (s scan) step(ctx context.Context, offset int64, answers []v1alpha1.Holes, depth *depth) (visited int, end int64, _ error) {
	pairs, err := s.buffers.take(ctx, depth.chunks)
	if err != nil {
		return 0, 0, err
	}
	defer s.buffers.release(pairs)
	if err := ctx.Err(); err != nil {
		return 0, 0, err
	}
	var visits []func() error
	for _, p := range pairs {
		offset = s.next(offset, answers)
		if offset == s.size {
			break
		}
		chunk := policy.ChunkAt(offset, s.size)
		visits = append(visits, func() error { return p.visit(chunk, s.visit) })
		offset += chunk.Length
	}
	began := time.Now()
	err = async.Together(visits...)
	depth.note(len(visits), time.Since(began))
	return len(visits), offset, err
}

// next returns the first chunk to visit from an offset on, or the size.
func (s scan) next(offset int64, answers []v1alpha1.Holes) int64 {
	for offset < s.size && s.maySkip(offset, answers) {
		offset += record.ChunkSize
	}
	return min(offset, s.size)
}

// count returns how many chunks there are to visit from an offset on.
func (s scan) count(offset int64, answers []v1alpha1.Holes) (chunks int) {
	for ; offset < s.size; offset += record.ChunkSize {
		if !s.maySkip(offset, answers) {
			chunks++
		}
	}
	return chunks
}
