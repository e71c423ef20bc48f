package stack

import (
	"context"
	"fmt"
	"sync"
)

// locks has a mutex for each volume. The zero value is ready.
type locks struct {
	mu   sync.Mutex
	held map[string]chan struct{}
}

func (l *locks) lock(ctx context.Context, volume string) (unlock func(), err error) {
	for {
		l.mu.Lock()
		released, taken := l.held[volume]
		if !taken {
			break
		}
		l.mu.Unlock()
		select {
		case <-released:
		case <-ctx.Done():
			return nil, fmt.Errorf("the connection of volume %s is being repaired: %w", volume, ctx.Err())
		}
	}
	defer l.mu.Unlock()
	if l.held == nil {
		l.held = map[string]chan struct{}{}
	}
	released := make(chan struct{})
	l.held[volume] = released
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.held, volume)
		close(released)
	}, nil
}
