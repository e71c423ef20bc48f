package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/extents"
)

// A verification first reads all members, and notes the blocks that differ. Many of those are harmless:
//
//   - A write may have reached only one member yet, or its page may have changed in flight and be written again. So
//     everything is flushed and drained, and only a block that then stays as it is on all members counts.
//   - A discard leaves blank blocks on some drives, and the old data on others. So a block that is blank on some
//     members counts only if the filesystem has data there, if it has counted before, or if nothing was ever discarded.

const (
	// A block must stay as it is in so many further reads, with pauses that double from the first.
	rereads     = 4
	rereadPause = 100 * time.Millisecond
	// rewritePatience, times Patience, is how long a virtual machine takes to write a changed page again.
	rewritePatience = 3
	// maxListed is how many ranges and files a result names.
	maxListed = 16
)

// verify compares the members, and records the result. A new generation makes it begin again.
func (v *volume) verify(ctx context.Context, o *v1alpha1.VolumeMirror, s *state) error {
	purpose, j := fmt.Sprint(o.Spec.Verify, "/", s.Generation), v.job.Load()
	last := cmp.Or(o.Status.Verification, &v1alpha1.Verification{})
	if j == nil || j.purpose != purpose {
		if err := v.stopJob(ctx); err != nil {
			return err
		}
		d := newDifferences(s, !o.Status.NoDiscards || o.Status.Open && !s.Published, *last.DeepCopy())
		v.startJob(ctx, purpose, func(ctx context.Context, j *job) error { return v.findDifferences(ctx, j, d) })
		return nil
	}
	if !j.ended() {
		return nil
	}
	result, err := j.found, j.err
	for _, leg := range s.Members {
		result.Replicas = append(result.Replicas, leg.Name)
	}
	for _, name := range last.Replicas {
		if last.DifferentBytes > 0 && err == nil && o.Status.Replica(name) != nil && !has(s.Members, name) {
			err = fmt.Errorf("replica %s is not current, and it may be the one that has differed", name)
		}
	}
	if err != nil {
		if last.DifferentBytes > 0 {
			result = *last // the alarm stays
		}
		result.Error = clip(err.Error(), v1alpha1.MaxReplicaMessage)
	} else if result.DiscardedBytes == 0 && s.Complete {
		o.Status.NoDiscards = true
	}
	result.Request, result.Time = o.Spec.Verify, metav1.Now()
	o.Status.Verification = &result
	return v.Objects.Update(ctx, o)
}

func clip(text string, most int) string {
	runes := []rune(text)
	return string(runes[:min(len(runes), most)])
}

// hasDiscarded reports whether a top device may have passed a discard on.
func (v *volume) hasDiscarded(top devmapper.Device) bool {
	activity, err := v.Mapper.Activity(top.Number)
	return err != nil || activity.Discards > 0
}

// findDifferences is the job.
func (v *volume) findDifferences(ctx context.Context, j *job, d *differences) (err error) {
	s := d.s
	if len(s.Members) < 2 {
		return errors.New("only one current replica can be reached")
	}
	if d.disks, err = v.openLegs(j, s.Members, false); err != nil {
		return err
	}
	defer closeAll(d.disks)
	if err := v.scan(ctx, j, scan{legs: s.Members, size: s.Size, buffers: v.verifying, visit: d.compare}); err != nil {
		return err
	}
	if d.further = merged(d.further); s.serves() && len(d.further) > 0 {
		v.visitFiles(ctx, d.follow)
	}
	if err := v.reread(ctx, d); err != nil {
		return err
	}
	if s.serves() && len(d.blocks) > 0 {
		if err := v.watchChanges(ctx, d); err != nil {
			return err
		}
		top, err := v.device(s.top())
		d.discarded = d.discarded || err != nil || v.hasDiscarded(top)
	}
	j.found = d.result()
	return nil
}

// watchChanges lets pods write the blocks again if they are about to, and forgets those that change. It notes the files of the others.
func (v *volume) watchChanges(ctx context.Context, d *differences) error {
	blocks := slices.Sorted(maps.Keys(d.blocks))
	if w := v.writes(d.s); w.Area == 0 || slices.ContainsFunc(blocks, func(offset int64) bool { return w.At(offset) > 0 }) {
		if err := sleep(ctx, rewritePatience*v.Patience); err != nil {
			return err
		}
	}
	v.visitFiles(ctx, func(e extents.Extent) {
		// A filesystem may have smaller blocks.
		for i, _ := slices.BinarySearch(blocks, e.Offset/blockSize*blockSize); i < len(blocks) && blocks[i] < e.Offset+e.Length; i++ {
			d.files[blocks[i]] = e.File
		}
	})
	if v.Contents != nil { // this also writes what has only just been allocated
		if err := v.Contents.Flush(ctx, v.Handle); err != nil {
			return fmt.Errorf("flush the volume: %w", err)
		}
	}
	err := v.drain(ctx, d.s)
	for i := 0; i < rereads && err == nil; i++ {
		if err = sleep(ctx, rereadPause<<i); err == nil {
			err = v.reread(ctx, d)
		}
	}
	return err
}

// visitFiles only logs a failure, since the damage itself may be its cause.
func (v *volume) visitFiles(ctx context.Context, visit func(extents.Extent)) {
	if v.Contents == nil {
		return
	}
	if err := v.Contents.Files(ctx, v.Handle, visit); err != nil && ctx.Err() == nil {
		v.Log.Error(err, "not all files with different blocks are known", "volume", v.Name)
	}
}

// reread forgets the blocks that have changed.
func (v *volume) reread(ctx context.Context, d *differences) error {
	for _, offset := range d.chunks() {
		pairs, err := v.verifying.take(ctx, 1)
		if err != nil {
			return err
		}
		err = d.confirm(offset, pairs[0].a[:min(chunkSize, d.s.Size-offset)])
		if v.verifying.release(pairs); err != nil {
			return err
		}
		if err := v.limiter.Wait(ctx); err != nil {
			return err
		}
	}
	return nil
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}
