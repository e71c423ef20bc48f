package mirror

import (
	"bytes"
	"fmt"
	"slices"
)

// comparison is a chunk as the members and the target have it.
type comparison struct {
	want, have []byte
	// kept are the blocks that must not be written, because want lacks them or may be wrong there.
	kept map[int]bool
	// failure is why have could not be read.
	failure error
	// unseen: have was not read.
	unseen bool
}

func (k comparison) differs(from, to int) bool {
	return !k.kept[from] && (k.failure != nil || k.unseen || !bytes.Equal(k.want[from:to], k.have[from:to]))
}

func (c *copier) compare(offset int64, want, have []byte) (comparison, error) {
	k := comparison{want: want, have: have}
	err := together(func() (err error) {
		k.kept, err = c.readSource(offset, want)
		return err
	}, func() error {
		k.failure = c.readTarget(offset, have)
		return nil
	})
	if err == nil && k.failure == nil {
		c.dispute.keep(offset, k, c.block)
	}
	return k, err
}

// blankRun is how far the target is expected to be empty after a chunk in which only the members had data.
const blankRun = 64 * chunkSize

// compareUnlessBlank spares the filling of a new replica a third of its transfers. Where the target is expected to be
// empty, a chunk that has data in all its pieces counts as different unseen. A wrong guess only costs a write.
func (c *copier) compareUnlessBlank(offset int64, want, have []byte) (k comparison, err error) {
	if offset >= c.blankUntil.Load() || len(c.dispute.versions) > 0 {
		k, err = c.compare(offset, want, have)
		if err == nil && k.failure == nil && c.missed.Area == 0 && len(zeroRuns(want)) == 0 && slices.Equal(zeroRuns(have), []run{{0, len(have)}}) {
			c.blankUntil.Store(offset + blankRun)
		}
		return k, err
	}
	k = comparison{want: want, have: have}
	k.kept, err = c.readSource(offset, want)
	if k.unseen = len(k.kept) == 0 && len(zeroRuns(want)) == 0; !k.unseen && err == nil {
		k.failure = c.readTarget(offset, have)
	}
	return k, err
}

// zeroRuns returns the pieces that have only zeros.
func zeroRuns(chunk []byte) []run {
	return runs(len(chunk), pieceSize, func(from, to int) bool { return bytes.Equal(chunk[from:to], zeros[:to-from]) })
}

func (c *copier) readTarget(offset int64, have []byte) error {
	if _, err := c.target.ReadAt(have, offset); err != nil {
		return fmt.Errorf("read %d bytes at offset %d: %w", len(have), offset, err)
	}
	return nil
}

// copyChunk writes only the pieces that differ, so a thin replica stays thin. A chunk that cannot be
// read from the target is written whole, which makes a drive replace its bad blocks.
func (c *copier) copyChunk(offset int64, want, have []byte) error {
	k, err := c.compareUnlessBlank(offset, want, have)
	if err != nil {
		return err
	}
	unit, trimmed := pieceSize, false
	if len(k.kept) > 0 {
		unit = c.block
	} else if trimmed = k.failure == nil && c.trim(offset, k); trimmed {
		k.failure = c.readTarget(offset, have) // a discard need not leave zeros
	}
	differing := runs(len(want), unit, k.differs)
	if trimmed || len(differing) > 0 {
		c.mu.Lock()
		c.written = append(c.written, offset)
		c.mu.Unlock()
	}
	if err := c.write(offset, want, differing); err != nil || k.failure == nil || len(k.kept) > 0 {
		return err
	}
	return c.readTarget(offset, have)
}

// trim discards where the members have zeros and the replica may have missed a discard. It reports whether it tried.
func (c *copier) trim(offset int64, k comparison) (tried bool) {
	missed := c.missed.Area > 0 && c.missed.At(offset) > 0
	for _, r := range zeroRuns(k.want) {
		if missed || k.differs(r.from, r.to) {
			_ = c.target.Discard(offset+int64(r.from), int64(r.to-r.from)) // otherwise zeros are written
			tried = true
		}
	}
	return tried
}

func (c *copier) write(offset int64, want []byte, parts []run) error {
	for _, r := range parts {
		if _, err := c.target.WriteAt(want[r.from:r.to], offset+int64(r.from)); err != nil {
			return fmt.Errorf("write %d bytes at offset %d: %w", r.to-r.from, offset+int64(r.from), err)
		}
	}
	return nil
}

// run is a part of a chunk.
type run struct{ from, to int }

// runs cuts a length into units, and joins the neighbours among those that match.
func runs(length, unit int, matches func(from, to int) bool) (found []run) {
	for from := 0; from < length; from += unit {
		switch to := min(from+unit, length); {
		case !matches(from, to):
		case len(found) > 0 && found[len(found)-1].to == from:
			found[len(found)-1].to = to
		default:
			found = append(found, run{from, to})
		}
	}
	return found
}
