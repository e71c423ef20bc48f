// Package lock serializes the changes of one drive, pool or volume. A caller can give up on a
// change that hangs in the kernel without letting another one begin.
package lock

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// Locks is a set of locks by name.
type Locks struct {
	kind string

	mu   sync.Mutex
	held map[string]*entry
}

// entry exists while a caller holds the lock or waits for it.
type entry struct {
	token chan struct{}
	users int
}

// New returns Locks whose errors call the locked thing kind, such as "drive".
func New(kind string) *Locks { return &Locks{kind: kind} }

// Lock waits until the lock is free or ctx ends. The caller calls unlock exactly once.
func (l *Locks) Lock(ctx context.Context, id string) (unlock func(), err error) {
	e := l.join(id)
	select {
	case <-e.token:
		return func() {
			e.token <- struct{}{}
			l.leave(id, e)
		}, nil
	case <-ctx.Done():
		l.leave(id, e)
		return nil, l.busy(ctx, id)
	}
}

func (l *Locks) busy(ctx context.Context, id string) error {
	return fmt.Errorf("%s %q: another change is still running: %w", l.kind, id, context.Cause(ctx))
}

// grace is how long Do waits, after ctx has ended, for change to return its own error.
const grace = 2 * time.Second

// Do runs change while it holds the lock of the device with this identity. It
// returns soon after ctx has ended even if change hangs in the kernel; the lock is
// then held until change returns, so that a late write can never meet a newer
// change of the same device.
func (l *Locks) Do(ctx context.Context, id string, change func(context.Context) error) error {
	_, err := With(ctx, l, id, func(ctx context.Context) (struct{}, error) { return struct{}{}, change(ctx) })
	return err
}

// With is Do with a result. A call that hangs has none.
func With[T any](ctx context.Context, l *Locks, id string, do func(context.Context) (T, error)) (T, error) {
	unlock, err := l.Lock(ctx, id)
	if err != nil {
		return *new(T), err
	}
	return await(ctx, l, id, func() (T, error) {
		defer unlock()
		return do(ctx)
	})
}

// await returns what do returns, or leaves it running soon after ctx has ended.
func await[T any](ctx context.Context, l *Locks, id string, do func() (T, error)) (T, error) {
	var out T
	done := make(chan error, 1)
	go func() {
		var err error
		out, err = do()
		done <- err
	}()
	select {
	case err := <-done:
		return out, err
	case <-ctx.Done():
	}
	timer := time.NewTimer(grace)
	defer timer.Stop()
	select {
	case err := <-done:
		return out, err
	case <-timer.C:
		return *new(T), fmt.Errorf("%s %q does not answer; it stays locked until it does: %w", l.kind, id, context.Cause(ctx))
	}
}

func (l *Locks) join(id string) *entry {
	l.mu.Lock()
	defer l.mu.Unlock()
	e := l.held[id]
	if e == nil {
		if l.held == nil {
			l.held = map[string]*entry{}
		}
		e = &entry{token: make(chan struct{}, 1)}
		e.token <- struct{}{}
		l.held[id] = e
	}
	e.users++
	return e
}

func (l *Locks) leave(id string, e *entry) {
	l.mu.Lock()
	defer l.mu.Unlock()
	e.users--
	if e.users == 0 {
		delete(l.held, id)
	}
}
