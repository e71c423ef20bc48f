package resync

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

const (
	// pieceSize is the unit in which a chunk is compared and written.
	pieceSize = 64 << 10
	// blankRun is how far the target is expected to be empty after a chunk in which only the sources had data.
	blankRun = 64 * record.ChunkSize
)

var zeros [pieceSize]byte

// comparison is one chunk as the sources have it (want), and as the target has it (have).
type comparison struct {
	want, have []byte
	// kept has the offsets of the sectors that must not be written, because no source could read them.
	kept map[int]bool
	// targetError is why the target could not be read, or nil.
	targetError error
	// targetUnread is true if the target was not read, because it is expected to be empty.
	targetUnread bool
}

// differs reports whether a part of the chunk must be written.
func (k comparison) differs(from, to int) bool {
	if k.kept[from] {
		return false
	}
	return k.targetError != nil || k.targetUnread || !bytes.Equal(k.want[from:to], k.have[from:to])
}

// compare reads a chunk from the sources and from the target at the same time.
func (c *copier) compare(offset int64, want, have []byte) (comparison, error) {
	k := comparison{want: want, have: have}
	err := async.Together(func() (err error) {
		k.kept, err = c.readSources(offset, want)
		return err
	}, func() error {
		k.targetError = c.readTarget(offset, have)
		return nil
	})
	return k, err
}

// compareUnlessBlank spares the filling of a new replica a third of its transfers. Where the target is expected to be
// empty, a chunk that has data in all its pieces is written without reading the target. A wrong guess only costs a write.
func (c *copier) compareUnlessBlank(offset int64, want, have []byte) (k comparison, err error) {
	if offset >= c.blankUntil.Load() {
		k, err = c.compare(offset, want, have)
		if err == nil && c.looksNew(k) {
			c.blankUntil.Store(offset + blankRun)
		}
		return k, err
	}
	k = comparison{want: want, have: have}
	k.kept, err = c.readSources(offset, want)
	if err != nil {
		return k, err
	}
	k.targetUnread = len(k.kept) == 0 && isFull(want)
	if !k.targetUnread {
		k.targetError = c.readTarget(offset, have)
	}
	return k, nil
}

// looksNew reports whether a chunk suggests that the target is a new replica.
func (c *copier) looksNew(k comparison) bool {
	if k.targetError != nil || c.task.Evidence.KnowsMissedWrites() {
		return false
	}
	return isFull(k.want) && slices.Equal(zeroRuns(k.have), []run{{0, len(k.have)}})
}

// isFull reports whether each piece of a chunk has data.
func isFull(chunk []byte) bool { return len(zeroRuns(chunk)) == 0 }

// zeroRuns returns the pieces of a chunk that have only zeros.
func zeroRuns(chunk []byte) []run {
	return runs(len(chunk), pieceSize, func(from, to int) bool { return bytes.Equal(chunk[from:to], zeros[:to-from]) })
}

func (c *copier) readTarget(offset int64, have []byte) error {
	if _, err := c.task.Target.ReadAt(have, offset); err != nil {
		return fmt.Errorf("read %d bytes at offset %d: %w", len(have), offset, err)
	}
	return nil
}

// copyChunk writes only the pieces that differ, so a thin replica stays thin. A chunk that cannot be read from the
// target is written whole, which makes a drive replace its bad blocks.
func (c *copier) copyChunk(offset int64, want, have []byte) error {
	k, err := c.compareUnlessBlank(offset, want, have)
	if err != nil {
		return err
	}
	unit, discarded := pieceSize, false
	if len(k.kept) > 0 {
		unit = c.sector
	} else if k.targetError == nil {
		discarded = c.discardZeros(offset, k)
	}
	if discarded {
		k.targetError = c.readTarget(offset, have) // a discard need not leave zeros
	}
	differing := runs(len(want), unit, k.differs)
	if discarded || len(differing) > 0 {
		c.noteWritten(offset)
	}
	if err := c.write(offset, want, differing); err != nil {
		return err
	}
	if k.targetError != nil && len(k.kept) == 0 {
		return c.readTarget(offset, have) // the write must have cured the bad blocks
	}
	return nil
}

func (c *copier) noteWritten(offset int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.written = append(c.written, offset)
}

// discardZeros discards the pieces in which the sources have zeros, and the target has data or may have missed a
// discard. It reports whether it has tried any.
func (c *copier) discardZeros(offset int64, k comparison) (tried bool) {
	missed := c.task.Evidence.MissedWrite(offset)
	for _, r := range zeroRuns(k.want) {
		if missed || k.differs(r.from, r.to) {
			_ = c.task.Target.Discard(offset+int64(r.from), int64(r.to-r.from)) // if this fails, zeros are written
			tried = true
		}
	}
	return tried
}

func (c *copier) write(offset int64, want []byte, parts []run) error {
	for _, r := range parts {
		at := offset + int64(r.from)
		if _, err := c.task.Target.WriteAt(want[r.from:r.to], at); err != nil {
			return fmt.Errorf("write %d bytes at offset %d: %w", r.to-r.from, at, err)
		}
	}
	return nil
}
