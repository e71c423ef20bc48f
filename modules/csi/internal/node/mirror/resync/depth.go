package resync

import "time"

const (
	// maxDepth is the most chunks that a job has in flight.
	maxDepth = 8
	// A request of a pod may wait behind a whole step. So steps that take longer than this get fewer chunks.
	longestStep = 500 * time.Millisecond
	// A trial of a depth lasts trialChunks. The depth that was found then stays for steadyChunks.
	trialChunks, steadyChunks = 16, 256
)

// depth finds how many chunks a job should have in flight. It doubles them for as long as that makes the job a tenth
// faster, since further requests would only queue ahead of those of the pods.
type depth struct {
	chunks int
	// steady is how many chunks are left until the next trial.
	steady int
	// done and took are the chunks and the time of the trial so far.
	done int
	took time.Duration
	// toBeat is the time that a chunk took at half this depth, or zero.
	toBeat time.Duration
}

// note takes the time of a step of so many chunks.
func (d *depth) note(chunks int, took time.Duration) {
	half := max(1, d.chunks/2)
	if took > longestStep {
		*d = depth{chunks: half}
		return
	}
	if d.steady > 0 {
		d.steady -= chunks
		if d.steady <= 0 {
			*d = depth{chunks: half}
		}
		return
	}
	d.done += chunks
	d.took += took
	if d.done < trialChunks {
		return
	}
	each := d.took / time.Duration(d.done)
	switch {
	case d.toBeat > 0 && each > d.toBeat*9/10:
		*d = depth{chunks: half, steady: steadyChunks}
	case d.chunks == maxDepth || took > longestStep/2:
		*d = depth{chunks: d.chunks, steady: steadyChunks}
	default:
		*d = depth{chunks: 2 * d.chunks, toBeat: each}
	}
}
