// Package ledger checks what a series of pods finds on one volume against what they were told about their writes.
//
// Each pod runs package workload, whose output is its log.
package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/distort-io/distort/e2e/internal/workload"
)

const slots, perFlush = workload.Slots, workload.PerFlush

// StallLimit is how long a workload may stand still when nothing keeps its volume from serving.
const StallLimit = 3 * time.Minute

// ErrStalled is the end of StallLimit.
var ErrStalled = fmt.Errorf("the workload has stalled for %s", StallLimit)

// Write is the nth of a pod. The zero value is a slot that was never written; pods count from 1.
type Write struct{ Pod, N int }

// Log is what one pod has printed.
type Log struct {
	Pod int
	// Found is what it read when it began. It is nil if it did not get so far.
	Found []Write
	// Wrote and Flushed count its writes that were acknowledged, and those that a flush has covered.
	Wrote, Flushed int
	// Recovered is the last transaction that SQLite found, nil if it did not get so far. Committed is the last that it made.
	Recovered *int
	Committed int
	// Turns are the values that it gave the counter of a shared volume, and Rows those that it added to the shared database.
	Turns, Rows []int
	// Rounds counts how often every kind of I/O has made a step, and Longest is the most time that this took after the first.
	Rounds  int
	Longest time.Duration
	// Error is what has ended it.
	Error string
}

// Parse reads the output of the workload. A last line that is cut off is left out.
func Parse(pod int, text string) (Log, error) {
	l, found := Log{Pod: pod}, make([]Write, slots)
	for line := range strings.Lines(text) {
		line, whole := strings.CutSuffix(line, "\n")
		word, rest, _ := strings.Cut(line, " ")
		n, _ := strconv.Atoi(rest)
		switch {
		case !whole:
		case word == "has":
			var slot int
			var w Write
			if _, err := fmt.Sscan(rest, &slot, &w.Pod, &w.N); err != nil || w.N < 0 || w.N%slots != slot {
				return l, fmt.Errorf("pod %d has read %q, which no pod wrote", pod, rest)
			}
			found[slot] = w
		case word == "begun":
			l.Found = found
		case word == "wrote":
			l.Wrote = n + 1
		case word == "flushed":
			l.Flushed = n + 1
		case word == "reads":
			if want := l.lastFlushed(); rest != want {
				return l, fmt.Errorf("pod %d has flushed the writes %q (slot, pod, number), and reads back %q", pod, want, rest)
			}
		case word == "error", word == "fio:" && strings.Contains(rest, "err="): // fio itself ends only when all its jobs can
			l.Error = cmp.Or(l.Error, rest, word)
		case word == "corrupt", word == "panic:", word == "fatal":
			return l, fmt.Errorf("pod %d: %s", pod, line)
		case word == "recovered":
			l.Recovered = &n
		case word == "committed":
			l.Committed = n
		case word == "turn":
			l.Turns = append(l.Turns, n)
		case word == "row":
			l.Rows = append(l.Rows, n)
		case word == "round":
			if l.Rounds++; l.Rounds > 1 {
				l.Longest = max(l.Longest, time.Duration(n)*time.Millisecond)
			}
		}
	}
	return l, nil
}

// lastFlushed is the content of the slots that the latest flush has covered.
func (l Log) lastFlushed() string {
	var writes []string
	for n := l.Flushed - perFlush; n < l.Flushed; n++ {
		writes = append(writes, fmt.Sprint(n%slots, l.Pod, n))
	}
	return strings.Join(writes, " ")
}

// Check compares what a pod has found with the log of the last pod before it that began. With orderly, that
// one ended without a crash or an error, so all that it wrote counts as flushed.
func Check(before, now Log, orderly bool) (violations []string) {
	durable := before.Flushed
	if orderly {
		durable = before.Wrote
	}
	least := slices.Clone(before.Found)
	for n := range durable {
		least[n%slots] = Write{before.Pod, n}
	}
	for slot, found := range now.Found {
		want := least[slot]
		// The end of a log is lost with its node's power, so any later write may have been made.
		if later := found.Pod >= before.Pod && (found.Pod > want.Pod || found.N > want.N); found != want && !later {
			violations = append(violations, fmt.Sprintf("pod %d finds write %d of pod %d in slot %d, which had write %d of pod %d",
				now.Pod, found.N, found.Pod, slot, want.N, want.Pod))
		}
	}
	return violations
}

// CheckTurns takes the logs of pods that have shared a volume. A number that was given twice shows that two pods had a lock at
// once, or that a flushed write was lost.
func CheckTurns(logs ...Log) error {
	var turns, rows []int
	for _, l := range logs {
		turns, rows = append(turns, l.Turns...), append(rows, l.Rows...)
	}
	for what, numbers := range map[string][]int{"turn": turns, "row": rows} {
		slices.Sort(numbers)
		for i := 1; i < len(numbers); i++ {
			if numbers[i] == numbers[i-1] {
				return fmt.Errorf("%s %d was given twice", what, numbers[i])
			}
		}
	}
	return nil
}
