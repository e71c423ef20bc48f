// Package steps notes what takes time below a reconcile: programs and waits. Only afterwards does a
// reconciler know whether its work gets a span; the steps then become that span's children.
package steps

import (
	"context"
	"slices"
	"sync"
	"time"
)

// Step is something that has ended.
type Step struct {
	Name string
	// Detail is a program's command line.
	Detail       string
	Began, Ended time.Time
	Err          error
}

// most bounds the steps of one reconcile, which may wait in a loop.
const most = 256

type notes struct {
	mu    sync.Mutex
	steps []Step
}

type key struct{}

// Collect returns a context in which steps are noted.
func Collect(ctx context.Context) context.Context { return context.WithValue(ctx, key{}, &notes{}) }

// Note notes a step that ends now, if the context collects them.
func Note(ctx context.Context, s Step) {
	n, collects := ctx.Value(key{}).(*notes)
	if !collects {
		return
	}
	s.Ended = time.Now()
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.steps) < most {
		n.steps = append(n.steps, s)
	}
}

// Since returns the steps that began at that time or later.
func Since(ctx context.Context, began time.Time) []Step {
	n, collects := ctx.Value(key{}).(*notes)
	if !collects {
		return nil
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(n.steps), func(s Step) bool { return s.Began.Before(began) })
}

// Wait pauses until udev or another opener of a device may be done, or until ctx ends.
func Wait(ctx context.Context, d time.Duration) error {
	defer Note(ctx, Step{Name: "wait for udev", Began: time.Now()})
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
