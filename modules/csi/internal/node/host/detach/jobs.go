package detach

import (
	"context"
	"fmt"
	"sync"
)

// Jobs run work that takes as long as it takes, such as mkfs on a large device: it outlives
// the call that began it, and the next call joins it. The zero value is ready.
type Jobs struct {
	mu      sync.Mutex
	running map[string]*job
}

type job struct {
	cancel context.CancelFunc
	done   chan struct{}
	err    error
}

// Join starts f unless a job with this key is running, and waits for the job as long as ctx
// allows. The job's context has the values of ctx, and ends only by Stop.
func (j *Jobs) Join(ctx context.Context, key string, f func(context.Context) error) error {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("%s: not begun: %w", key, err)
	}
	running := j.start(ctx, key, f)
	select {
	case <-running.done:
		return running.err
	case <-ctx.Done():
		return fmt.Errorf("%s: still running, and the next call joins it: %w", key, ctx.Err())
	}
}

func (j *Jobs) start(ctx context.Context, key string, f func(context.Context) error) *job {
	j.mu.Lock()
	defer j.mu.Unlock()
	if running := j.running[key]; running != nil {
		return running
	}
	if j.running == nil {
		j.running = map[string]*job{}
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	started := &job{cancel: cancel, done: make(chan struct{})}
	j.running[key] = started
	go func() {
		defer close(started.done)
		defer cancel()
		started.err = f(ctx)
		j.mu.Lock()
		defer j.mu.Unlock()
		delete(j.running, key)
	}()
	return started
}

// Stop cancels the job with this key, if there is one, and waits for its end.
func (j *Jobs) Stop(ctx context.Context, key string) error {
	j.mu.Lock()
	running := j.running[key]
	j.mu.Unlock()
	if running == nil {
		return nil
	}
	running.cancel()
	select {
	case <-running.done:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%s: was cancelled and is still running: %w", key, ctx.Err())
	}
}
