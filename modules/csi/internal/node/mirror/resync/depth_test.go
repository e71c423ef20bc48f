package resync

import (
	"testing"
	"time"
)

// meanDepth runs 1,000 chunks through storage that takes so long for a step.
func meanDepth(d *depth, step func(chunks int) time.Duration) float64 {
	done, sum := 0, 0
	for done < 1000 {
		done, sum = done+d.chunks, sum+d.chunks*d.chunks
		d.note(d.chunks, step(d.chunks))
	}
	return float64(sum) / float64(done)
}

func TestTheDepthFollowsTheStorage(t *testing.T) {
	serving := func(atOnce int, each time.Duration) func(int) time.Duration {
		return func(chunks int) time.Duration { return time.Duration((chunks+atOnce-1)/atOnce) * each }
	}
	d := &depth{chunks: 1}
	for _, c := range []struct {
		storage string
		step    func(int) time.Duration
		want    float64
	}{
		{"serves any number at once", serving(100, time.Millisecond), maxDepth},
		{"serves one at a time", serving(1, time.Millisecond), 1},
		{"serves four at once", serving(4, time.Millisecond), 4},
		{"crawls", serving(100, time.Second), 1},
		{"has recovered", serving(100, time.Millisecond), maxDepth},
	} {
		meanDepth(d, c.step) // from the depth of the case before
		if got := meanDepth(d, c.step); got < c.want*0.9 || got > c.want*1.1 {
			t.Errorf("storage that %s gets %.1f chunks at once, want %.0f", c.storage, got, c.want)
		}
	}
}
