package resync

import (
	"cmp"
	"context"
	"fmt"
	"hash/maphash"
	"maps"
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// The copy may have read a sector before a pod wrote it, and then have put the old data over the new. So after a drain,
// the chunks that were copied are compared again wherever pods have written. A sector is settled when it is equal, or
// when it changes on the sources: that write began after the copy's write, and reaches all legs. A sector that differs
// and stays as it is across another drain is copied again. So pods never wait for the copy.

// maxPasses is reached only by a replica that does not keep what is written to it.
const maxPasses = 64

// suspects are the sectors of a chunk that are not settled, by their offset in the chunk. The value is a hash of what the
// sources had in the last pass, or justCopied. A nil map stands for a whole chunk that was just copied.
type suspects map[int]uint64

const justCopied = 0

var hashSeed = maphash.MakeSeed()

// hashOf never returns justCopied.
func hashOf(sector []byte) uint64 { return maphash.Bytes(hashSeed, sector) | 1 }

// settle returns nil when no write of the current batch has undone a write of a pod. It begins the next batch.
func (c *copier) settle(ctx context.Context) error {
	written := c.written
	c.written = nil
	if len(written) == 0 || c.task.Pods == nil {
		return nil
	}
	counters, err := c.task.Pods.DrainAndCount(ctx)
	if err != nil {
		return err
	}
	unsettled := map[int64]suspects{}
	for _, offset := range written {
		if mayHaveWritten(c.counters, counters, offset) {
			unsettled[offset] = nil
		}
	}
	c.counters = counters

	for range maxPasses {
		if err := c.recheckAll(ctx, unsettled); err != nil || len(unsettled) == 0 {
			return err
		}
		if err := c.task.Pods.Drain(ctx); err != nil {
			return err
		}
	}
	first := slices.Min(slices.Collect(maps.Keys(unsettled)))
	return fmt.Errorf("the MiB at offset %d still differs after %d comparisons", first, maxPasses)
}

// mayHaveWritten reports whether pods may have written near an offset between two readings of the gate's counters.
func mayHaveWritten(before, after devmapper.Writes, offset int64) bool {
	if before.Area == 0 || after.Area == 0 || before.Uncounted != after.Uncounted {
		return true // the counters prove nothing
	}
	return before.At(offset) != after.At(offset)
}

// recheckAll is one pass over the unsettled chunks. It removes the chunks that are settled afterwards.
func (c *copier) recheckAll(ctx context.Context, unsettled map[int64]suspects) error {
	return c.buffers.visitEach(ctx, slices.Sorted(maps.Keys(unsettled)), c.task.Size, func(offset int64, want, have []byte) error {
		left, err := c.recheck(offset, want, have, unsettled[offset])
		unsettled[offset] = left
		if len(left) == 0 {
			delete(unsettled, offset)
		}
		return err
	})
}

// recheck is one pass over a chunk. It returns the suspects that are left.
func (c *copier) recheck(offset int64, want, have []byte, earlier suspects) (suspects, error) {
	k, err := c.compare(offset, want, have)
	if err := cmp.Or(err, k.targetError); err != nil {
		return nil, err
	}
	left := suspects{}
	copyAgain := map[int]bool{}
	for from := 0; from < len(want); from += c.sector {
		to := min(from+c.sector, len(want))
		last, listed := earlier[from]
		suspect := listed || earlier == nil
		if !suspect || !k.differs(from, to) {
			continue
		}
		switch now := hashOf(want[from:to]); last {
		case justCopied:
			left[from] = now // a write of a pod may still be on its way
		case now:
			left[from] = justCopied
			copyAgain[from] = true
		}
	}
	return left, c.write(offset, want, runs(len(want), c.sector, func(from, _ int) bool { return copyAgain[from] }))
}
