package lock

import (
	"cmp"
	"context"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
)

// Call is one caller's part of a batch.
type Call[In, Out any] struct {
	// Ctx is for the work that only this caller needs.
	Ctx context.Context
	In  In
	Out Out
	Err error

	done chan struct{}
}

// Going returns the calls that have not failed.
func Going[In, Out any](calls []*Call[In, Out]) []*Call[In, Out] {
	return slices.DeleteFunc(slices.Clone(calls), func(c *Call[In, Out]) bool { return c.Err != nil })
}

// Queue serves all calls that wait for a lock as one batch. Nothing waits for a batch to fill, and a batch begins after
// each of its calls, so what it reads is as current as if each had read it.
type Queue[Key comparable, In, Out any] struct {
	locks *Locks
	id    func(Key) string
	serve func(context.Context, Key, []*Call[In, Out]) error

	mu      sync.Mutex
	waiting map[Key][]*Call[In, Out]
}

// NewQueue returns a Queue. The calls of a batch have the same key, and id names its lock. serve sets the result of
// each call; the error that it returns goes to all that have none. Its context ends when those of all calls have.
func NewQueue[Key comparable, In, Out any](locks *Locks, id func(Key) string, serve func(context.Context, Key, []*Call[In, Out]) error) *Queue[Key, In, Out] {
	return &Queue[Key, In, Out]{locks: locks, id: id, serve: serve, waiting: map[Key][]*Call[In, Out]{}}
}

// Share returns a function that reads once for all callers that wait together. They must not modify the result.
func Share[Key comparable, Out any](locks *Locks, id func(Key) string, read func(context.Context, Key) (Out, error)) func(context.Context, Key) (Out, error) {
	q := NewQueue(locks, id, func(ctx context.Context, key Key, calls []*Call[struct{}, Out]) error {
		out, err := read(ctx, key)
		for _, c := range calls {
			c.Out = out
		}
		return err
	})
	return func(ctx context.Context, key Key) (Out, error) { return q.Do(ctx, key, struct{}{}) }
}

// Single is Share for a read that has no key. Errors call it by this name.
func Single[Out any](name string, read func(context.Context) (Out, error)) func(context.Context) (Out, error) {
	shared := Share(New("read"), func(name string) string { return name }, func(ctx context.Context, _ string) (Out, error) { return read(ctx) })
	return func(ctx context.Context) (Out, error) { return shared(ctx, name) }
}

// Do is Join, but returns soon after ctx has ended, as Locks.Do does.
func (q *Queue[Key, In, Out]) Do(ctx context.Context, key Key, in In) (Out, error) {
	return await(ctx, q.locks, q.id(key), func() (Out, error) { return q.Join(ctx, key, in) })
}

// Join has a call served. Once its batch has begun, it returns only when that has ended.
func (q *Queue[Key, In, Out]) Join(ctx context.Context, key Key, in In) (Out, error) {
	c, id := &Call[In, Out]{Ctx: ctx, In: in, done: make(chan struct{})}, q.id(key)
	q.mu.Lock()
	q.waiting[key] = append(q.waiting[key], c)
	q.mu.Unlock()
	e := q.locks.join(id)
	defer q.locks.leave(id, e)
	select {
	case <-e.token:
		q.lead(key, c)
		e.token <- struct{}{}
	case <-c.done:
	case <-ctx.Done():
		if q.withdraw(key, c) {
			return c.Out, q.locks.busy(ctx, id)
		}
		<-c.done
	}
	return c.Out, c.Err
}

// withdraw reports false if a batch has the call already.
func (q *Queue[Key, In, Out]) withdraw(key Key, c *Call[In, Out]) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	i := slices.Index(q.waiting[key], c)
	if i >= 0 {
		q.waiting[key] = slices.Delete(q.waiting[key], i, i+1)
	}
	return i >= 0
}

// lead serves all calls that wait, unless the leader was served while it waited for the lock.
func (q *Queue[Key, In, Out]) lead(key Key, leader *Call[In, Out]) {
	select {
	case <-leader.done:
		return
	default:
	}
	// On a busy processor, callers that are ready to run would otherwise each come too late and make a batch of one.
	runtime.Gosched()
	q.mu.Lock()
	calls := q.waiting[key]
	delete(q.waiting, key)
	q.mu.Unlock()

	ctx := leader.Ctx
	if len(calls) > 1 {
		shared, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
		defer cancel(nil)
		var ended atomic.Int64
		for _, c := range calls {
			defer context.AfterFunc(c.Ctx, func() {
				if ended.Add(1) == int64(len(calls)) {
					cancel(context.Cause(c.Ctx))
				}
			})()
		}
		ctx = shared
	}
	err := q.serve(ctx, key, calls)
	for _, c := range calls {
		c.Err = cmp.Or(c.Err, err)
		close(c.done)
	}
}
