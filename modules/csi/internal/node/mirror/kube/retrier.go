package kube

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"time"
)

const (
	// silence is how long an API server may answer no request before it counts as dead. It may have been on
	// the node whose loss is to be recorded, and its connections would only time out after most of a minute.
	silence = 3 * time.Second
	// attemptTime bounds a request to one that is alive.
	attemptTime = 15 * time.Second
)

// retrier sends requests once more, on a new connection, if the API server does not answer.
type retrier struct {
	closeAll func()
	// closed is when the connections were last closed, and answered when a request was last answered. Both are in
	// nanoseconds since 1970.
	closed, answered atomic.Int64
}

func unanswered(err error) bool {
	_, network := errors.AsType[net.Error](err)
	return network || errors.Is(err, context.Canceled)
}

func (r *retrier) request(ctx context.Context, do func(context.Context) error) error {
	attempt := func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, attemptTime)
		defer cancel()
		err := do(ctx)
		if !unanswered(err) {
			r.answered.Store(time.Now().UnixNano())
		}
		return err
	}
	began := time.Now().UnixNano()
	first, cancel := context.WithCancel(ctx)
	defer cancel()
	defer time.AfterFunc(silence, func() {
		r.awaitSilence(first)
		cancel()
	}).Stop()
	if err := attempt(first); !unanswered(err) || ctx.Err() != nil {
		return err
	}
	// Many volumes fail at once, and must not close each other's second attempts.
	if last := r.closed.Load(); last < began-int64(attemptTime) && r.closed.CompareAndSwap(last, time.Now().UnixNano()) {
		r.closeAll()
	}
	return attempt(ctx)
}

// awaitSilence lets a request go on while others are answered: then the server or this node is only busy.
func (r *retrier) awaitSilence(ctx context.Context) {
	for left := time.Nanosecond; left > 0; left = silence - time.Since(time.Unix(0, r.answered.Load())) {
		select {
		case <-ctx.Done():
			return
		case <-time.After(left):
		}
	}
}
