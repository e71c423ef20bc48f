package mirror

import (
	"cmp"
	"context"
	"fmt"
	"hash/maphash"
	"maps"
	"slices"
)

// The copy may have read a block before a pod wrote it, and then have put the old data over the new. So after the
// top device was drained, what was copied is compared again wherever pods have written. A block is settled when
// it is equal, or when it changes on the members: that write began after the copy's, and reaches all legs. A block
// that differs and stays as it is across another drain is copied again. So pods never wait for the copy.

// maxPasses is reached only by a replica that does not keep what is written to it.
const maxPasses = 64

// suspects are the blocks of a chunk that are not settled, by their offset in it. The value is a hash of what
// the members had in the last pass, or justCopied. Nil stands for a whole chunk that was just copied.
type suspects map[int]uint64

const justCopied = 0

var hashSeed = maphash.MakeSeed()

// settle ends a batch.
func (c *copier) settle(ctx context.Context) error {
	written := c.written
	if c.written = nil; len(written) == 0 || !c.s.joined() {
		return nil
	}
	if err := c.drain(ctx, c.s); err != nil {
		return err
	}
	before, open := c.counted, map[int64]suspects{}
	c.counted = c.writes(c.s)
	for _, offset := range written {
		if before.Area == 0 || c.counted.Area == 0 || before.At(offset) != c.counted.At(offset) {
			open[offset] = nil
		}
	}
	for range maxPasses {
		err := c.each(ctx, slices.Sorted(maps.Keys(open)), func(offset int64, want, have []byte) (err error) {
			if open[offset], err = c.recheck(offset, want, have, open[offset]); len(open[offset]) == 0 {
				delete(open, offset)
			}
			return err
		})
		if err != nil || len(open) == 0 {
			return err
		}
		if err := c.drain(ctx, c.s); err != nil {
			return err
		}
	}
	return fmt.Errorf("the MiB at offset %d still differs after %d comparisons", slices.Min(slices.Collect(maps.Keys(open))), maxPasses)
}

// recheck is one pass over a chunk. It returns the suspects that are left.
func (c *copier) recheck(offset int64, want, have []byte, earlier suspects) (suspects, error) {
	k, err := c.compare(offset, want, have)
	if err := cmp.Or(err, k.failure); err != nil {
		return nil, err
	}
	left := suspects{}
	again := runs(len(want), c.block, func(from, to int) bool {
		last, suspect := earlier[from]
		if earlier != nil && !suspect || !k.differs(from, to) {
			return false
		}
		now := maphash.Bytes(hashSeed, want[from:to]) | 1
		switch last {
		case justCopied:
			left[from] = now
		case now:
			left[from] = justCopied
		}
		return last == now
	})
	return left, c.write(offset, want, again)
}
