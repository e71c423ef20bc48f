package mirror

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// verify compares the members, and records the result. A new generation makes it begin again.
func (v *volume) verify(ctx context.Context, o *v1alpha1.VolumeMirror, s *state) error {
	purpose, j := fmt.Sprint(o.Spec.Verify, "/", s.Generation), v.job.Load()
	if j == nil || j.purpose != purpose {
		if err := v.stopJob(ctx); err != nil {
			return err
		}
		v.startJob(ctx, purpose, func(ctx context.Context, j *job) error { return v.countDifferences(ctx, j, s) })
		return nil
	}
	if !j.ended() {
		return nil
	}
	result := &v1alpha1.Verification{Request: o.Spec.Verify, Time: metav1.Now(), DifferentBytes: j.different.Load()}
	for _, leg := range s.Members {
		result.Replicas = append(result.Replicas, leg.Name)
	}
	if j.err != nil {
		result.Error = clip(j.err.Error(), v1alpha1.MaxReplicaMessage)
	}
	o.Status.Verification = result
	return v.Objects.Update(ctx, o)
}

func clip(text string, most int) string {
	runes := []rune(text)
	return string(runes[:min(len(runes), most)])
}

func (v *volume) countDifferences(ctx context.Context, j *job, s *state) error {
	if len(s.Members) < 2 {
		return errors.New("only one current replica can be reached")
	}
	disks, err := v.openLegs(j, s.Members, false)
	if err != nil {
		return err
	}
	defer closeAll(disks)
	return v.scan(ctx, j, scan{legs: s.Members, size: s.Size, buffers: v.verifying, visit: func(offset int64, a, b []byte) error {
		found := map[int]bool{}
		for _, other := range disks[1:] {
			blocks, err := lastingDifferences(ctx, disks[0], other, offset, a, b)
			if err != nil {
				return fmt.Errorf("in the MiB at offset %d: %w", offset, err)
			}
			for _, at := range blocks {
				found[at] = true
			}
		}
		j.different.Add(int64(len(found)) * blockSize)
		return nil
	}})
}

const (
	blockSize = 4096
	// A block counts as different if it is so in that many reads, with pauses that double from the first.
	verifyReads = 5
	verifyPause = 100 * time.Millisecond
)

// lastingDifferences returns the blocks of a chunk that differ and do not change. A write in flight may
// have reached only one replica yet.
func lastingDifferences(ctx context.Context, first, second Disk, offset int64, a, b []byte) (blocks []int, err error) {
	for at := 0; at < len(a); at += blockSize {
		blocks = append(blocks, at)
	}
	before := map[int]uint64{}
	for read := 0; ; read++ {
		_, err := first.ReadAt(a, offset)
		if err == nil {
			_, err = second.ReadAt(b, offset)
		}
		if err != nil {
			return nil, err
		}
		var still []int
		for _, at := range blocks {
			block := a[at:][:blockSize]
			if bytes.Equal(block, b[at:][:blockSize]) {
				continue
			}
			if now := maphash.Bytes(hashSeed, block); read == 0 || now == before[at] {
				still, before[at] = append(still, at), now
			}
		}
		if blocks = still; len(blocks) == 0 || read == verifyReads-1 {
			return blocks, nil
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(verifyPause << read):
		}
	}
}
