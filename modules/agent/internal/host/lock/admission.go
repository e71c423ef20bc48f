package lock

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// Work counts as hanging when none has ended for stallTime, or after longestHold.
const stallTime, longestHold = time.Second, 10 * time.Second

// Admission lets only so much work run at a time. If all began at once, it would share the processors and miss its
// deadlines together. Work that hangs gives up its place.
type Admission struct {
	places chan struct{}
	ended  atomic.Uint64

	mu sync.Mutex
	// turns has as many for each drive or pool as there are places. Only work with a turn waits for a place, so the
	// backlog of a drive that hangs is not ahead of the work of the others.
	turns map[string]chan struct{}
}

// NewAdmission returns one with so many places.
func NewAdmission(places int) *Admission {
	return &Admission{places: make(chan struct{}, places), turns: map[string]chan struct{}{}}
}

func (a *Admission) turnsOf(store string) chan struct{} {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.turns[store] == nil {
		a.turns[store] = make(chan struct{}, cap(a.places))
	}
	return a.turns[store]
}

// Enter waits for a place for work on a drive or pool, and returns a context whose time limit begins then. The caller
// calls leave when its work has ended.
func (a *Admission) Enter(ctx context.Context, store string, limit time.Duration) (_ context.Context, leave func(), _ error) {
	turns := a.turnsOf(store)
	select {
	case turns <- struct{}{}:
	case <-ctx.Done():
		return nil, nil, context.Cause(ctx)
	}
	select {
	case a.places <- struct{}{}:
	case <-ctx.Done():
		<-turns
		return nil, nil, context.Cause(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	go func() {
		a.hold(ctx)
		<-a.places
		<-turns
	}()
	return ctx, func() {
		a.ended.Add(1)
		cancel()
	}, nil
}

// hold returns when the work has ended or hangs.
func (a *Admission) hold(ctx context.Context) {
	for range longestHold / stallTime {
		before := a.ended.Load()
		select {
		case <-ctx.Done():
			return
		case <-time.After(stallTime):
		}
		if a.ended.Load() == before {
			return
		}
	}
}
