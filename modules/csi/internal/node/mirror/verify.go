package mirror

import (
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
//     members counts only if it has data of a file, or if nothing was ever discarded.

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
	if j == nil || j.purpose != purpose {
		if err := v.stopJob(ctx); err != nil {
			return err
		}
		earlier := !o.Status.NoDiscards || o.Status.Open && !s.Published
		v.startJob(ctx, purpose, func(ctx context.Context, j *job) error { return v.findDifferences(ctx, j, s, earlier) })
		return nil
	}
	if !j.ended() {
		return nil
	}
	result := j.found
	if j.err != nil {
		if last := o.Status.Verification; last != nil && last.DifferentBytes > 0 {
			result = *last // the alarm stays
		}
		result.Error = clip(j.err.Error(), v1alpha1.MaxReplicaMessage)
	} else if result.DiscardedBytes == 0 && s.Complete {
		o.Status.NoDiscards = true
	}
	result.Request, result.Time, result.Replicas = o.Spec.Verify, metav1.Now(), nil
	for _, leg := range s.Members {
		result.Replicas = append(result.Replicas, leg.Name)
	}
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

// findDifferences is the job. With discarded, earlier holders may have discarded blocks.
func (v *volume) findDifferences(ctx context.Context, j *job, s *state, discarded bool) error {
	if len(s.Members) < 2 {
		return errors.New("only one current replica can be reached")
	}
	disks, err := v.openLegs(j, s.Members, false)
	if err != nil {
		return err
	}
	defer closeAll(disks)
	d := newDifferences(s, disks)
	if err := v.scan(ctx, j, scan{legs: s.Members, size: s.Size, buffers: v.verifying, visit: d.compare}); err != nil {
		return err
	}
	if err := v.reread(ctx, d); err != nil {
		return err
	}
	var files map[int64]string
	if s.serves() && len(d.blocks) > 0 {
		if files, err = v.lookAbove(ctx, s, slices.Sorted(maps.Keys(d.blocks))); err != nil {
			return err
		}
	}
	for i := 0; i < rereads && s.serves() && len(d.blocks) > 0; i++ {
		if err := errors.Join(sleep(ctx, rereadPause<<i), v.reread(ctx, d)); err != nil {
			return err
		}
	}
	if s.serves() && !discarded {
		top, err := v.device(s.top())
		discarded = err != nil || v.hasDiscarded(top)
	}
	j.found = d.result(discarded, files)
	return nil
}

// lookAbove has pods write these blocks again if they are about to. It returns the file of each block that has one.
func (v *volume) lookAbove(ctx context.Context, s *state, blocks []int64) (map[int64]string, error) {
	if w := v.writes(s); w.Area == 0 || slices.ContainsFunc(blocks, func(offset int64) bool { return w.At(offset) > 0 }) {
		if err := sleep(ctx, rewritePatience*v.Patience); err != nil {
			return nil, err
		}
	}
	files := map[int64]string{}
	if v.Contents != nil {
		if err := v.Contents.Flush(ctx, v.Handle); err != nil {
			return nil, fmt.Errorf("flush the volume: %w", err)
		}
		err := v.Contents.Files(ctx, v.Handle, func(e extents.Extent) {
			for i, _ := slices.BinarySearch(blocks, e.Offset); i < len(blocks) && blocks[i]+blockSize <= e.Offset+e.Length; i++ {
				files[blocks[i]] = e.File
			}
		})
		if err != nil && ctx.Err() == nil { // the damage itself may be the cause
			v.Log.Error(err, "not all files with different blocks are known", "volume", v.Name)
		}
	}
	return files, v.drain(ctx, s)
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
