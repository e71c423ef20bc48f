package app_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"
)

// activity is what the running managers have received and have yet to do. Their event
// handlers and work queues report to it.
var activity = struct {
	sync.Mutex
	managers map[*observed]bool
	// steps counts every event, request and reconcile.
	steps uint64
}{managers: map[*observed]bool{}}

// step makes a change of the activity.
func step(change func()) {
	activity.Lock()
	defer activity.Unlock()
	activity.steps++
	change()
}

// waitIdle waits until every running manager has handled the current version of every
// object that it watches, and has nothing left to reconcile. A write that has not come by
// then does not come before an object changes or a deadline (see maxRetryDelay) passes.
func waitIdle(t *testing.T) {
	t.Helper()
	eventually(t, "wait until the managers are idle", func(ctx context.Context) error {
		before, handlers, err := drained()
		if err != nil {
			return err
		}
		if err := allHandled(ctx, handlers); err != nil {
			return err
		}
		// Without a step in between, all of that was true at one moment.
		after, _, err := drained()
		if err == nil && after != before {
			err = errors.New("a manager worked meanwhile")
		}
		return err
	})
}

// drained fails unless all work queues are empty. It returns the number of steps so far,
// and the event handlers.
func drained() (steps uint64, handlers []*observedHandler, err error) {
	activity.Lock()
	defer activity.Unlock()
	for m := range activity.managers {
		for _, q := range m.queues {
			if err := q.drained(); err != nil {
				return 0, nil, err
			}
		}
		handlers = append(handlers, m.handlers...)
	}
	return activity.steps, handlers, nil
}

// TestWaitIdleWaitsForAllWork has no other wait: placement, which goes through two
// controllers, and the delayed write after it are done when waitIdle returns.
func TestWaitIdleWaitsForAllWork(t *testing.T) {
	start(t)
	p := partition("p", 4)
	create(t, lease("a", time.Now()), storageNode("a"), device("a", "a", "a", 16), claim("a", "a"), p)
	waitIdle(t)
	if err := all(placedOn(p, "a"), freeIs("a", 12))(t.Context()); err != nil {
		t.Error(err)
	}
	remove(t, p)
	dropFinalizers(t, p)
	waitIdle(t)
	if err := freeIs("a", 16)(t.Context()); err != nil {
		t.Errorf("after the deletion: %v", err)
	}
}
