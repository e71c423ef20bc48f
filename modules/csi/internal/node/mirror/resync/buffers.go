package resync

import (
	"context"
	"sync"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// buffers bound the memory of jobs.
type buffers struct {
	taken chan struct{}
	free  sync.Pool
}

// pair has a buffer for one chunk of each of two replicas.
type pair struct{ a, b []byte }

func newBuffers(pairs int) *buffers { return &buffers{taken: make(chan struct{}, pairs)} }

// take waits for one pair, and adds free ones up to most. It adds none of the last third, so jobs that hang leave some
// pairs to other jobs.
func (b *buffers) take(ctx context.Context, most int) ([]*pair, error) {
	select {
	case b.taken <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	pairs := []*pair{b.get()}
	for len(pairs) < most && len(b.taken) < cap(b.taken)*2/3 {
		select {
		case b.taken <- struct{}{}:
			pairs = append(pairs, b.get())
		default:
			return pairs, nil
		}
	}
	return pairs, nil
}

func (b *buffers) get() *pair {
	if p, reused := b.free.Get().(*pair); reused {
		return p
	}
	return &pair{disk.NewBuffer(record.ChunkSize), disk.NewBuffer(record.ChunkSize)}
}

func (b *buffers) release(pairs []*pair) {
	for _, p := range pairs {
		b.free.Put(p)
		<-b.taken
	}
}

// visitor gets the offset of a chunk, and two buffers of the chunk's length.
type visitor func(offset int64, a, b []byte) error

func (p *pair) visit(chunk v1alpha1.ByteRange, visit visitor) error {
	return visit(chunk.Offset, p.a[:chunk.Length], p.b[:chunk.Length])
}

// visitEach visits the chunks at these offsets of a volume one after the other.
func (b *buffers) visitEach(ctx context.Context, offsets []int64, size int64, visit visitor) error {
	if len(offsets) == 0 {
		return nil
	}
	pairs, err := b.take(ctx, 1)
	if err != nil {
		return err
	}
	defer b.release(pairs)
	for _, offset := range offsets {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := pairs[0].visit(policy.ChunkAt(offset, size), visit); err != nil {
			return err
		}
	}
	return nil
}
