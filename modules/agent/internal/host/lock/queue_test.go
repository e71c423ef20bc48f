package lock_test

import (
	"context"
	"errors"
	"io"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
)

type call = lock.Call[int, int]

// heldQueue returns a queue whose lock is taken.
func heldQueue(t *testing.T, serve func(context.Context, string, []*call) error) (q *lock.Queue[string, int, int], unlock func()) {
	locks := lock.New("drive")
	unlock, err := locks.Lock(t.Context(), "a")
	if err != nil {
		t.Fatal(err)
	}
	return lock.NewQueue(locks, func(id string) string { return id }, serve), unlock
}

func TestCallsThatWaitAreOneBatchWithAResultEach(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var sizes []int
		q, unlock := heldQueue(t, func(_ context.Context, _ string, calls []*call) error {
			sizes = append(sizes, len(calls))
			for _, c := range calls {
				if c.Out = 2 * c.In; c.In == 7 {
					c.Err = io.EOF
				}
			}
			return nil
		})
		var all sync.WaitGroup
		for i := range 30 {
			all.Go(func() {
				if out, err := q.Do(t.Context(), "a", i); out != 2*i || errors.Is(err, io.EOF) != (i == 7) {
					t.Errorf("call %d: %d, %v", i, out, err)
				}
			})
		}
		impatient, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := q.Do(impatient, "a", 30); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a call that gave up: %v", err)
		}
		unlock()
		if all.Wait(); !slices.Equal(sizes, []int{30}) {
			t.Errorf("batches of %v, want one of 30", sizes)
		}
	})
}

func TestABatchGoesOnUntilItsLastCallerGivesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, unlock := heldQueue(t, func(ctx context.Context, _ string, _ []*call) error {
			<-ctx.Done()
			return context.Cause(ctx)
		})
		began := time.Now()
		var all sync.WaitGroup
		for _, limit := range []time.Duration{time.Minute, time.Hour} {
			all.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), limit)
				defer cancel()
				if _, err := q.Do(ctx, "a", 0); !errors.Is(err, context.DeadlineExceeded) || time.Since(began).Truncate(time.Minute) != limit {
					t.Errorf("a call with a limit of %s ended after %s: %v", limit, time.Since(began), err)
				}
			})
			synctest.Wait()
		}
		unlock()
		all.Wait()
	})
}

// The read never blocks, as one of sysfs, so nobody could join it while it runs.
func TestCallersThatAreReadyToRunShareARead(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const callers = 30
	reads := 0
	read := lock.Single("scan", func(context.Context) (int, error) {
		reads++
		return reads, nil
	})
	var all sync.WaitGroup
	for range callers {
		all.Go(func() {
			if _, err := read(t.Context()); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if reads > callers/3 {
		t.Errorf("%d reads for %d callers on one processor", reads, callers)
	}
}

func TestASharedReadIsNeverOlderThanItsCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		read := lock.Share(lock.New("pool"), strconv.Itoa, func(context.Context, int) (time.Time, error) {
			began := time.Now()
			<-time.After(time.Minute)
			return began, nil
		})
		var all sync.WaitGroup
		for range 100 {
			asked := <-time.After(time.Second)
			all.Go(func() {
				if began, err := read(t.Context(), 1); err != nil || began.Before(asked) {
					t.Errorf("asked at %s, read at %s: %v", asked, began, err)
				}
			})
		}
		all.Wait()
	})
}
