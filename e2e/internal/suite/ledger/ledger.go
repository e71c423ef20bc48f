// Package ledger checks what a series of pods finds on one volume against what they were told about their writes.
//
// Each pod runs Script. It prints the slots that it finds, and then overwrites them in turn. It reads back what each
// flush has covered, because a lost write would otherwise be overwritten before the next pod looks.
package ledger

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

const slots, perFlush = 60, 12

// Script takes the file or device, the number of the pod, and a flag of dd for its writes. A slot has 64 KiB, which is
// a block of a thin pool. It ends at its first error.
const Script = `f=$1; fail() { echo error; exit 1; }
[ -e $f ] || dd if=/dev/null of=$f bs=64k seek=60 conv=fsync 2>/dev/null || fail
command exec 3<>$f || fail
dd if=$f of=/tmp/slots bs=64k count=60 iflag=direct 2>/dev/null || fail
tr -d '\000' </tmp/slots | sed 's/^/has /'; echo begun
i=0
while :; do
  echo $((i % 60)) $2 $i | dd of=$f bs=4k seek=$((i % 60 * 16)) conv=sync,notrunc $3 2>/dev/null || fail
  echo wrote $i
  if [ $((i % 12)) = 11 ]; then
    dd if=/dev/null conv=fsync >&3 2>/dev/null || fail
    echo flushed $i
    dd if=$f of=/tmp/slots bs=64k skip=$((i % 60 - 11)) count=12 iflag=direct 2>/dev/null || fail
    echo reads $(tr -d '\000' </tmp/slots)
  fi
  i=$((i + 1)); sleep 1
done`

// Write is the nth of a pod. The zero value is a slot that was never written; pods count from 1.
type Write struct{ Pod, N int }

// Log is what one pod has printed.
type Log struct {
	Pod int
	// Found is what it read when it began. It is nil if it did not get so far.
	Found []Write
	// Wrote and Flushed count its writes that were acknowledged, and those that a flush has covered.
	Wrote, Flushed int
	Failed         bool
}

// Parse reads the output of Script. A last line that is cut off is left out.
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
		case word == "error":
			l.Failed = true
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
