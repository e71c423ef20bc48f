// Package await waits for a state of a test cluster without a fixed deadline, since
// machines differ in speed by a factor of ten. A wait fails when nothing has moved
// for a long time, or when something has failed for good.
package await

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"
	"unicode"
)

const (
	// quietLimit is how long nothing may move. It is longer than the longest back-off of
	// kubelet and the sidecars, five minutes.
	quietLimit = 6 * time.Minute
	// busyFactor stretches the limit while the cluster has no processor time to spare.
	busyFactor = 4

	tick = time.Second
	// activityEvery and reportEvery count ticks.
	activityEvery, reportEvery = 15, 60

	// Checks cost the guests processor time, so a long wait makes fewer.
	shortestPause, longestPause = 100 * time.Millisecond, 2 * time.Second
)

// ErrStalled is the error of a wait during which nothing has moved for a long time.
var ErrStalled = errors.New("nothing has moved")

// Check returns what is still missing, or "" when nothing is. An error ends the wait.
type Check func(context.Context) (missing string, err error)

// Waiter waits. The zero value is silent, and sees only the movement that a Check reports.
type Waiter struct {
	// Out gets a line each minute that says what a wait is for.
	Out io.Writer
	// Activity describes the cluster. A line that it has not returned before is movement.
	Activity func(context.Context) []string
	// Busy reports whether the cluster is computing at this moment.
	Busy func() bool
}

// Eventually calls check until nothing is missing. A text that check has not returned before
// is movement. Its digits are ignored, or a time in it would keep the wait alive for ever.
func (w Waiter) Eventually(ctx context.Context, what string, check Check) error {
	ctx, cancel := context.WithCancelCause(ctx)
	p := &progress{seen: map[string]bool{}, missing: "no answer yet"}
	var watcher sync.WaitGroup
	watcher.Go(func() { cancel(w.watch(ctx, what, p)) })
	defer watcher.Wait()
	defer cancel(nil)
	for begin := time.Now(); ; {
		missing, err := check(ctx)
		switch {
		case err == nil && missing == "":
			return nil
		case err != nil && ctx.Err() == nil:
			return fmt.Errorf("%s: %w", what, err)
		case missing != "" && ctx.Err() == nil:
			p.report(missing)
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%s: %w: %s", what, context.Cause(ctx), p.last())
		case <-time.After(min(max(time.Since(begin)/20, shortestPause), longestPause)):
		}
	}
}

// watch returns ErrStalled when the wait must end, and nil when it has ended.
func (w Waiter) watch(ctx context.Context, what string, p *progress) error {
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	begin, moved := time.Now(), time.Now()
	var quiet time.Duration
	for ticks := 1; quiet < quietLimit; ticks++ {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
		if w.Activity != nil && ticks%activityEvery == 0 {
			asking, cancel := context.WithTimeout(ctx, activityEvery*tick)
			p.note(w.Activity(asking)...)
			cancel()
		}
		switch {
		case p.takeMovement():
			quiet, moved = 0, time.Now()
		case w.Busy != nil && w.Busy():
			quiet += tick / busyFactor
		default:
			quiet += tick
		}
		if w.Out != nil && ticks%reportEvery == 0 {
			fmt.Fprintf(w.Out, "wait %7s  until %s; now: %.300s\n", time.Since(begin).Round(time.Second), what, p.last())
		}
	}
	return fmt.Errorf("%w for %s", ErrStalled, time.Since(moved).Round(time.Second))
}

// progress is what one wait has seen.
type progress struct {
	mutex   sync.Mutex
	seen    map[string]bool
	moved   bool
	missing string
}

func (p *progress) report(missing string) {
	p.note(strings.Join(strings.FieldsFunc(missing, unicode.IsDigit), ""))
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.missing = missing
}

func (p *progress) note(states ...string) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, state := range states {
		p.moved = p.moved || !p.seen[state]
		p.seen[state] = true
	}
}

func (p *progress) takeMovement() bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	moved := p.moved
	p.moved = false
	return moved
}

func (p *progress) last() string {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return p.missing
}
