package mirror

import (
	"context"
	"sync"
)

// So many chunks are in flight on a node at most, and each takes two buffers. Verifications have their own, so that
// they hold no rebuild up.
const rebuildChunks, verifyChunks = 16, 6

// buffers bound the memory of jobs.
type buffers struct {
	taken chan struct{}
	free  sync.Pool
}

// pair has a chunk of each of two replicas.
type pair struct{ a, b []byte }

func newBuffers(chunks int) *buffers { return &buffers{taken: make(chan struct{}, chunks)} }

// take waits for one pair, and adds up to most. It adds none of the last third, so jobs that hang leave some to others.
func (b *buffers) take(ctx context.Context, most int) (pairs []*pair, _ error) {
	select {
	case b.taken <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	for {
		p, _ := b.free.Get().(*pair)
		if p == nil {
			p = &pair{newBuffer(chunkSize), newBuffer(chunkSize)}
		}
		if pairs = append(pairs, p); len(pairs) == most || len(b.taken) >= cap(b.taken)*2/3 {
			return pairs, nil
		}
		select {
		case b.taken <- struct{}{}:
		default:
			return pairs, nil
		}
	}
}

func (b *buffers) release(pairs []*pair) {
	for _, p := range pairs {
		b.free.Put(p)
		<-b.taken
	}
}
