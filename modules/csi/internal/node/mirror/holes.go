package mirror

import (
	"context"
	"sort"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// holes has those of each replica that a job compares. Where all of them have one, they are equal. What pods write
// there after the holes were asked for goes to all of them.
type holes [][]v1alpha1.ByteRange

// skip returns the first chunk from this one on in which a replica may have data.
func (all holes) skip(offset, size int64) int64 {
	end := size
	for _, ranges := range all {
		i := sort.Search(len(ranges), func(i int) bool { return ranges[i].Offset > offset }) - 1
		if i < 0 {
			return offset
		}
		end = min(end, ranges[i].Offset+ranges[i].Length)
	}
	return max(offset, end/chunkSize*chunkSize)
}

// holesPatience is how long a job waits for the holes before it begins without them.
const holesPatience = time.Second

// askForHoles tells the job where the legs of a scan are equal, when the answers arrive.
func (v *volume) askForHoles(ctx context.Context, j *job, s scan) {
	answers, done, since, patience := make([]v1alpha1.Holes, len(s.legs)), make(chan struct{}), "", holesPatience
	if s.baseline != nil {
		since, patience = s.baseline.ID, 2*v.Patience
	}
	var questions []func() error
	for i, leg := range s.legs {
		questions = append(questions, func() (err error) {
			answers[i], err = v.Objects.Holes(ctx, leg, since)
			return err
		})
	}
	go func() {
		defer close(done)
		if together(questions...) == nil {
			j.holes.Store(new(s.equal(answers)))
		}
	}()
	select {
	case <-done:
	case <-time.After(patience):
	}
}

// equal returns the ranges that are empty in each leg, and those that are unchanged since the baseline.
func (s scan) equal(answers []v1alpha1.Holes) []holes {
	var empty holes
	for _, answer := range answers {
		empty = append(empty, answer.Ranges)
	}
	if s.baseline == nil {
		return []holes{empty}
	}
	unchanged := holes{s.baseline.idle(s.size), answers[0].Unchanged}
	if !s.baseline.Behind {
		unchanged = append(unchanged, answers[1].Unchanged)
	}
	return []holes{empty, unchanged}
}
