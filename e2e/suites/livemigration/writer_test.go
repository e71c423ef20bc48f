package livemigration

import (
	"context"
	"crypto/md5"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	blockSize    = 4096
	blocksPerMiB = 256
)

// reporting has the shell functions with which a writer prints its log.
const reporting = `fail() { echo "error $*"; exit 1; }
flushed() { read -r uptime _ </proc/uptime; echo "flushed $1 $uptime"; }
`

// writer is a pod that writes numbered blocks one after the other, flushes each, and ends at its first error.
// It overwrites no block, so a lost write stays lost.
type writer struct {
	pod, node string
	// offsetMiB is where block 0 is.
	offsetMiB int
	content   func(block int) []byte
}

// progress is what a writer has printed.
type progress struct {
	// blocks is the number of the first block that is not known to be flushed.
	blocks int
	// longestPause is the most time between two flushes.
	longestPause time.Duration
	// steps counts what a machine has done besides writing.
	steps int
}

// progress reads the log on the host, which outlives the pod and its node. An error of the writer ends the test.
func (p *writer) progress(w *world.World) progress {
	w.T.Helper()
	text, err := w.Lab.PodOutput(w.Namespace, p.pod)
	w.Must(err)
	var seen progress
	var last time.Duration
	for line := range strings.Lines(text) {
		line, whole := strings.CutSuffix(line, "\n")
		word, rest, _ := strings.Cut(line, " ")
		switch {
		case !whole:
		case word == "error":
			w.T.Fatalf("%s on %s has failed after %d blocks. Its log ends with:\n%s", p.pod, p.node, seen.blocks, text[max(0, len(text)-1000):])
		case word == "done":
			seen.steps++
		case word == "flushed":
			number, uptime, _ := strings.Cut(rest, " ")
			block, err := strconv.Atoi(number)
			w.Must(err)
			now, err := time.ParseDuration(uptime + "s")
			w.Must(err)
			if last > 0 {
				seen.longestPause = max(seen.longestPause, now-last)
			}
			seen.blocks, last = block+1, now
		}
	}
	return seen
}

func (p *writer) await(w *world.World, what string, done func(progress) bool) {
	w.T.Helper()
	w.Must(w.Eventually(w.T.Context(), p.pod+" on "+p.node+" "+what, func(context.Context) (string, error) {
		if now := p.progress(w); !done(now) {
			return fmt.Sprintf("it has flushed %d blocks", now.blocks), nil
		}
		return "", nil
	}))
}

// mustWriteOn waits for a write that began after the call.
func (p *writer) mustWriteOn(w *world.World) {
	w.T.Helper()
	before := p.progress(w).blocks
	p.await(w, "goes on writing", func(now progress) bool { return now.blocks >= before+2 })
}

// mustBeReadBy checks that a pod reads all that the writer has flushed so far.
func (p *writer) mustBeReadBy(w *world.World, reader string) {
	w.T.Helper()
	p.mustHaveBlocks(w, reader, p.progress(w).blocks)
}

// mustHaveBlocks checks that a pod reads so many blocks of the writer, past the page cache.
func (p *writer) mustHaveBlocks(w *world.World, reader string, blocks int) {
	w.T.Helper()
	if blocks == 0 {
		w.T.Fatalf("%s has flushed nothing", p.pod)
	}
	sum := md5.New()
	for block := range blocks {
		sum.Write(p.content(block))
	}
	const read = "dd if=%s bs=1M skip=%d count=%d iflag=direct 2>/tmp/read | head -c %d | md5sum; cat /tmp/read"
	got := w.In(reader, fmt.Sprintf(read, flow.DevicePath, p.offsetMiB, blocks/blocksPerMiB+1, blocks*blockSize))
	if want := fmt.Sprintf("%x", sum.Sum(nil)); !strings.HasPrefix(got, want) {
		w.T.Fatalf("%s does not read the %d blocks that %s has flushed: want the checksum %s, got %s", reader, blocks, p.pod, want, got)
	}
}
