package resync

import (
	"context"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/extents"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
)

// A comparison first reads all replicas, and notes the blocks that differ. Many of those blocks are harmless:
//
//   - A write may have reached only one replica yet, or its page may have changed in flight and be written again. So
//     everything is flushed and drained, and only a block that then stays as it is on all replicas counts.
//   - A discard leaves blank blocks on some drives, and the old data on others. So a block that is blank on some
//     replicas counts only if the filesystem has data there, if it has counted before, or if nothing was ever discarded.

// A block must stay as it is in so many further reads, with pauses that double from the first.
const rereads, firstRereadPause = 4, 100 * time.Millisecond

// Pods is what a comparison needs to know about the pods that use a volume.
type Pods interface {
	// Files visits the ranges in which a filesystem has data. A raw volume has none.
	Files(context.Context, func(extents.Extent))
	// AwaitRewrites waits until pods that may have changed a page in flight at one of these offsets have written it again.
	AwaitRewrites(ctx context.Context, offsets []int64) error
	// Settle writes out the page cache, and returns when all I/O has ended that pods had begun.
	Settle(context.Context) error
	// MayHaveDiscarded reports whether a pod may have discarded blocks since the volume was opened.
	MayHaveDiscarded() bool
}

// Compare finds the blocks in which replicas differ.
type Compare struct {
	Size     int64
	Replicas []Replica
	Holes    Holes
	// Last is the result of the comparison before this one.
	Last v1alpha1.Verification
	// Discarded is true if blocks may have been discarded before the volume was opened.
	Discarded bool
	// Pods is nil if no pod can write to the volume.
	Pods Pods

	// From is the progress of an earlier attempt. Its zero value begins at the start.
	From  v1alpha1.VerificationProgress
	Meter *Meter
	// Save gets the progress that a later attempt may go on from.
	Save func(v1alpha1.VerificationProgress)
}

// A comparison judges its differences section by section, so that it can be interrupted and go on. A section lasts at
// least shortestSection, and sectionFactor times as long as it took to judge the last one.
const shortestSection, sectionFactor = 30 * time.Second, 4

// comparer is a Compare that runs.
type comparer struct {
	node *Node
	task Compare
	// found is the result of the sections that have ended.
	found v1alpha1.Verification
	// section has the differences since then, and sectionEnd is when they are judged.
	section    *differences
	sectionEnd time.Time
}

// Compare returns what it has found. The caller adds the request, the time and the names of the replicas.
func (n *Node) Compare(ctx context.Context, task Compare) (v1alpha1.Verification, error) {
	c := &comparer{node: n, task: task, found: task.From.Found}
	c.beginSection(shortestSection)
	s := scan{
		size: task.Size, buffers: n.comparing, limiter: n.limiter, meter: task.Meter, holes: task.Holes,
		maySkip: func(offset int64, answers []v1alpha1.Holes) bool {
			return offset < task.From.Offset || policy.EmptyInAll(policy.ChunkAt(offset, task.Size), answers)
		},
		visit:   func(offset int64, a, b []byte) error { return c.section.compareChunk(offset, a, b) },
		stepped: func(offset int64) error { return c.endStep(ctx, offset) },
	}
	if err := s.run(ctx); err != nil {
		return v1alpha1.Verification{}, err
	}
	err := c.endSection(ctx)
	return c.found, err
}

func (c *comparer) beginSection(length time.Duration) {
	c.section = newDifferences(c.task.Replicas, c.task.Size, c.task.Last)
	c.sectionEnd = time.Now().Add(length)
}

// endStep ends the section if its time is over. Compare ends the last section.
func (c *comparer) endStep(ctx context.Context, offset int64) error {
	if offset == c.task.Size || time.Now().Before(c.sectionEnd) {
		return nil
	}
	began := time.Now()
	if err := c.endSection(ctx); err != nil {
		return err
	}
	c.task.Save(v1alpha1.VerificationProgress{Offset: offset, Found: c.found})
	c.beginSection(max(shortestSection, sectionFactor*time.Since(began)))
	return nil
}

func (c *comparer) endSection(ctx context.Context) error {
	found, err := c.node.judge(ctx, c.task, c.section)
	if err == nil {
		c.found = combined(c.found, found)
	}
	return err
}

// combined returns the result of two sections together.
func combined(first, second v1alpha1.Verification) v1alpha1.Verification {
	ranges := merged(slices.Concat(first.Ranges, second.Ranges))
	both := v1alpha1.Verification{
		DifferentBytes: first.DifferentBytes + second.DifferentBytes, DiscardedBytes: first.DiscardedBytes + second.DiscardedBytes,
		Ranges: ranges[:min(len(ranges), maxListed)],
	}
	for _, name := range slices.Concat(first.Files, second.Files) {
		both.Files = withFile(both.Files, name)
	}
	switch {
	case first.DifferentBytes == 0:
		both.Outlier = second.Outlier
	case second.DifferentBytes == 0, first.Outlier == second.Outlier:
		both.Outlier = first.Outlier
	}
	return both
}

// judge sorts out the harmless differences.
func (n *Node) judge(ctx context.Context, task Compare, d *differences) (found v1alpha1.Verification, _ error) {
	d.further = merged(d.further)
	if task.Pods != nil && len(d.further) > 0 {
		task.Pods.Files(ctx, d.followIfInFile)
	}
	if err := n.reread(ctx, d); err != nil {
		return found, err
	}
	if task.Pods == nil || len(d.blocks) == 0 {
		return d.result(task.Discarded), nil
	}
	if err := n.watchChanges(ctx, task.Pods, d); err != nil {
		return found, err
	}
	return d.result(task.Discarded || task.Pods.MayHaveDiscarded()), nil
}

// watchChanges lets pods write the blocks again if they are about to, and forgets the blocks that change. It notes the
// files of the other blocks.
func (n *Node) watchChanges(ctx context.Context, pods Pods, d *differences) error {
	offsets := d.offsets()
	if err := pods.AwaitRewrites(ctx, offsets); err != nil {
		return err
	}
	pods.Files(ctx, func(e extents.Extent) {
		first, _ := slices.BinarySearch(offsets, e.Offset/disk.BlockSize*disk.BlockSize) // a filesystem may have smaller blocks
		for i := first; i < len(offsets) && offsets[i] < e.Offset+e.Length; i++ {
			d.files[offsets[i]] = e.File
		}
	})
	// This comes after Files, so that it also writes the data of extents that have only just been allocated.
	if err := pods.Settle(ctx); err != nil {
		return err
	}
	for i := range rereads {
		if err := async.Sleep(ctx, firstRereadPause<<i); err != nil {
			return err
		}
		if err := n.reread(ctx, d); err != nil {
			return err
		}
	}
	return nil
}

// reread forgets the blocks that have changed. It holds no buffers while it waits for the rate limit.
func (n *Node) reread(ctx context.Context, d *differences) error {
	for _, offset := range d.chunks() {
		if err := n.comparing.visitEach(ctx, []int64{offset}, d.size, d.confirmChunk); err != nil {
			return err
		}
		if err := n.limiter.Wait(ctx); err != nil {
			return err
		}
	}
	return nil
}
