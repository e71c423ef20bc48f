// Package async has the few ways in which the packages of the mirror run work side by side, and wait for it.
package async

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// Together runs all functions at once, and joins their errors.
func Together(all ...func() error) error {
	failures := make([]error, len(all))
	var running sync.WaitGroup
	for i, do := range all {
		running.Go(func() { failures[i] = do() })
	}
	running.Wait()
	return errors.Join(failures...)
}

// ForEach calls do for all items at once. It may modify the items.
func ForEach[T any](items []T, do func(*T) error) error {
	var all []func() error
	for i := range items {
		all = append(all, func() error { return do(&items[i]) })
	}
	return Together(all...)
}

// Poll calls done with growing pauses, until it returns true or an error.
func Poll(ctx context.Context, done func() (bool, error)) error {
	const firstPause, longestPause = 10 * time.Millisecond, 200 * time.Millisecond
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		if ok, err := done(); ok || err != nil {
			return err
		}
		if err := Sleep(ctx, pause); err != nil {
			return err
		}
	}
}

// Sleep waits for a duration, or until ctx ends.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

// Abandonable runs I/O that cannot be interrupted, and waits for it until ctx ends. The I/O may go on after that.
func Abandonable(ctx context.Context, do func() error) error {
	done := make(chan error, 1)
	go func() { done <- do() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return fmt.Errorf("it does not answer: %w", ctx.Err())
	}
}
