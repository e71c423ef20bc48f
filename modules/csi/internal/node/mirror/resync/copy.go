package resync

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// batchSize is how many chunks are written before they are settled.
const batchSize = 1024

// Drainer waits for the I/O of the pods that use a volume.
type Drainer interface {
	// Drain returns when all I/O has ended that pods had begun.
	Drain(context.Context) error
	// DrainAndCount also returns the gate's counters at that moment.
	DrainAndCount(context.Context) (devmapper.Writes, error)
}

// Copy makes a replica equal to the members, while pods write to all of them.
type Copy struct {
	Size int64
	// Sources are the members, in the order in which they are read.
	Sources []Replica
	Target  disk.Disk

	Evidence policy.Evidence
	Holes    Holes
	// Retry are the ranges that no source could read in an earlier attempt. They are tried first.
	Retry []v1alpha1.ByteRange
	// Waived are unreadable ranges that an administrator has given up.
	Waived []v1alpha1.ByteRange
	// Urgent is true if pods wait for the end of the copy. Its rate is not limited then.
	Urgent bool

	// Pods is nil if no pod writes to Target.
	Pods Drainer
	// Counters are those of the gate before the copy.
	Counters devmapper.Writes

	Meter *Meter
	// Save gets the progress that a later attempt may rely on.
	Save func(record.Progress)
}

// copier is a Copy that runs.
type copier struct {
	task    Copy
	buffers *buffers
	// sector is the size of the smallest write that all replicas take.
	sector int
	// counters are those of the gate before the current batch.
	counters devmapper.Writes
	// blankUntil is the offset up to which the target is expected to be empty.
	blankUntil atomic.Int64

	// mu guards the fields below while chunks are visited side by side.
	mu sync.Mutex
	// written has the offsets of the chunks that the current batch has changed.
	written []int64
	// unreadable has the ranges that no source could read, by the offset of their chunk.
	unreadable map[int64][]v1alpha1.ByteRange
}

// Copy returns nil when the target has durably all that the sources can read.
func (n *Node) Copy(ctx context.Context, task Copy) error {
	c, err := newCopier(task, n.copying)
	if err != nil {
		return err
	}
	if err := c.buffers.visitEach(ctx, chunksOf(task.Retry), task.Size, c.copyChunk); err != nil {
		return err
	}
	s := scan{
		size: task.Size, buffers: c.buffers, limiter: n.limiter, meter: task.Meter, holes: task.Holes,
		maySkip: task.Evidence.MaySkip, visit: c.copyChunk,
		stepped: func(offset int64) error { return c.endStep(ctx, offset) },
	}
	if task.Urgent {
		s.limiter = unlimited()
	}
	if err := s.run(ctx); err != nil {
		return err
	}
	if err := c.endBatch(ctx, task.Size); err != nil {
		return err
	}
	return task.Target.Sync() // the storage node may only have cached what was copied
}

func newCopier(task Copy, buffers *buffers) (*copier, error) {
	sector, err := LargestSectorSize(append(slices.Clone(task.Sources), Replica{Disk: task.Target}))
	return &copier{task: task, buffers: buffers, sector: sector, counters: task.Counters, unreadable: map[int64][]v1alpha1.ByteRange{}}, err
}

// endStep ends the batch if it is full, or if it is empty, which costs nothing.
func (c *copier) endStep(ctx context.Context, offset int64) error {
	if len(c.written) > 0 && len(c.written) < batchSize {
		return nil
	}
	return c.endBatch(ctx, offset)
}

// endBatch settles what was written, and saves that all chunks below an offset are done.
func (c *copier) endBatch(ctx context.Context, offset int64) error {
	if err := c.settle(ctx); err != nil {
		return err
	}
	unreadable := slices.Concat(slices.Collect(maps.Values(c.unreadable))...)
	c.task.Save(record.Progress{Offset: offset, Unreadable: merged(unreadable)})
	return nil
}
