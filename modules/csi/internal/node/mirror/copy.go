package mirror

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

const (
	// pieceSize is the unit in which a chunk is compared and written.
	pieceSize = 64 << 10
	// batchSize is how many chunks are written before they are settled.
	batchSize = 1024
)

var zeros [pieceSize]byte

// copier makes the joining replica equal to the members, while pods write to all of them.
type copier struct {
	*volume
	s       *state
	dispute dispute
	// members and sources are in the order in which they are read.
	members []Leg
	sources []Disk
	target  Disk
	// block is the volume's logical block size.
	block int
	// missed counts the writes since the replica was given up. It is zero for one of which nothing is known.
	missed devmapper.Writes
	// counted are the counters from before this batch, if the volume has any.
	counted devmapper.Writes
	// skipped is what an administrator has given up.
	skipped []v1alpha1.ByteRange
	// blankUntil is the offset up to which the target is expected to be empty.
	blankUntil atomic.Int64

	mu sync.Mutex
	// written are the chunks of this batch that were changed, and unreadable what no member could read of each chunk.
	written    []int64
	unreadable map[int64][]v1alpha1.ByteRange
}

// copy first tries again what was unreadable, and then goes on from the saved offset.
func (v *volume) copy(ctx context.Context, j *job, s *state, skipped []v1alpha1.ByteRange, d dispute) error {
	saved := s.Joining.Progress
	j.offset.Store(saved.Offset)
	members := d.sources(s.Members)
	disks, err := v.openLegs(j, append(slices.Clone(members), s.Joining.Leg), true)
	if err != nil {
		return err
	}
	defer closeAll(disks)
	c := &copier{
		volume: v, s: s, dispute: d, members: members, sources: disks[:len(members)], target: disks[len(members)],
		skipped: skipped, unreadable: map[int64][]v1alpha1.ByteRange{},
	}
	if c.block, err = blockSizeOf(c.sources); err != nil {
		return err
	}
	// What an earlier job has written and not settled may look right until a write of a pod has ended.
	if err := c.awaitEarlierWrites(ctx); err != nil {
		return err
	}
	c.counted = c.writes(c.s)
	if _, known := s.Absent[s.Joining.UID]; known {
		c.missed = c.counted
	}
	if err := c.each(ctx, chunksOf(saved.Unreadable), c.copyChunk); err != nil {
		return err
	}
	endBatch := func(offset int64) error {
		if offset < s.Size && len(c.written) > 0 && len(c.written) < batchSize {
			return nil
		}
		if err := c.settle(ctx); err != nil {
			return err
		}
		j.progress.Store(&progress{Offset: offset, Unreadable: merged(slices.Concat(slices.Collect(maps.Values(c.unreadable))...))})
		return nil
	}
	base := s.Joining.Baseline
	if top, err := v.device(s.top()); err == nil && top.Name == "" && slices.Contains(s.Intact, s.Joining.UID) {
		j.offset.Store(s.Size)
	}
	member := max(0, slices.IndexFunc(members, func(leg Leg) bool { return base != nil && leg.Name == base.Member }))
	err = v.scan(ctx, j, scan{
		legs: []Leg{members[member], s.Joining.Leg}, size: s.Size, baseline: base, visit: c.copyChunk, stepped: endBatch,
		buffers: v.rebuilding, urgent: s.Published && !s.serves(),
		skips: func(offset int64) bool { return c.unchanged(offset, devmapper.Healthy) },
	})
	if err == nil {
		err = endBatch(s.Size)
	}
	if err != nil {
		return err
	}
	return c.target.Sync() // its storage node may only have cached what was copied
}

// awaitEarlierWrites lets those reach the members that the joining replica may never get. With too few members the top
// device cannot be drained. Its writes then wait for a leg that was given up and go to all legs later, except those
// that this leg had already taken.
func (c *copier) awaitEarlierWrites(ctx context.Context) error {
	if c.s.joined() {
		return c.drain(ctx, c.s)
	}
	return forEach(c.s.Members, func(leg *Leg) error {
		return poll(ctx, func() (bool, error) {
			link, err := c.linkOf(*leg)
			if err != nil || link.Away != nil { // a parked queue does not count what it holds
				return false, err
			}
			writes, err := c.Mapper.WritesInFlight(link.Queue.Number)
			return writes == 0, err
		})
	})
}

// blockSizeOf returns the largest, which is that of a mirror over the disks.
func blockSizeOf(disks []Disk) (largest int, _ error) {
	for _, disk := range disks {
		size, err := disk.BlockSize()
		if err != nil {
			return 0, err
		}
		largest = max(largest, size)
	}
	return largest, nil
}

// writes is zero if they cannot be read. Everything then counts as written.
func (v *volume) writes(s *state) (w devmapper.Writes) {
	if top, err := v.device(s.top()); err == nil && top.Size == s.Size {
		w, _ = v.Mapper.Writes(top)
	}
	return w
}

// unchanged reports whether the replica still has the right data at an offset, and has failed in no worse way than this.
func (c *copier) unchanged(offset int64, worst devmapper.Health) bool {
	was := c.s.Absent[c.s.Joining.UID]
	return c.missed.Area > 0 && c.missed.At(offset) == 0 && was.Health <= worst && (was.Flushed || was.WriteCache == c.s.Joining.WriteCache) &&
		(was.Rebuilt == nil || was.Rebuilt.covers(offset))
}

// each visits chunks one after the other.
func (c *copier) each(ctx context.Context, chunks []int64, visit func(offset int64, a, b []byte) error) error {
	if len(chunks) == 0 {
		return nil
	}
	pairs, err := c.rebuilding.take(ctx, 1)
	if err != nil {
		return err
	}
	defer c.rebuilding.release(pairs)
	for _, offset := range chunks {
		length := min(chunkSize, c.s.Size-offset)
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := visit(offset, pairs[0].a[:length], pairs[0].b[:length]); err != nil {
			return err
		}
	}
	return nil
}
