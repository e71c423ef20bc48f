package await

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestAWaitEndsOnlyWhenNothingMoves(t *testing.T) {
	broken := errors.New("broken")
	// step is another word every five minutes, for an hour.
	step := func(passed time.Duration) string {
		return strings.Repeat("x", 1+int(min(passed, time.Hour)/(5*time.Minute)))
	}
	stuck := func(time.Duration) (string, error) { return "the moon", nil }
	for name, c := range map[string]struct {
		check    func(passed time.Duration) (string, error)
		activity func(passed time.Duration) string
		busy     bool
		want     error
		after    time.Duration
	}{
		"nothing is missing":   {check: func(time.Duration) (string, error) { return "", nil }},
		"it fails for good":    {check: func(time.Duration) (string, error) { return "", broken }, want: broken},
		"nothing moves":        {check: stuck, want: ErrStalled, after: quietLimit},
		"the cluster is busy":  {check: stuck, busy: true, want: ErrStalled, after: busyFactor * quietLimit},
		"the cluster moves on": {check: stuck, activity: step, want: ErrStalled, after: time.Hour + quietLimit},
		"the check moves on": {
			check: func(passed time.Duration) (string, error) { return step(passed), nil }, want: ErrStalled, after: time.Hour + quietLimit,
		},
		"only a clock moves": {
			check: func(passed time.Duration) (string, error) { return fmt.Sprint("since ", int(passed)), nil }, want: ErrStalled, after: quietLimit,
		},
		"two states take turns": {
			check: func(passed time.Duration) (string, error) { return fmt.Sprint(passed/(10*time.Second)%2 == 0), nil }, want: ErrStalled, after: quietLimit,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				begin := time.Now()
				w := Waiter{Busy: func() bool { return c.busy }}
				if c.activity != nil {
					w.Activity = func(context.Context) []string { return []string{c.activity(time.Since(begin))} }
				}
				err := w.Eventually(t.Context(), "it works", func(context.Context) (string, error) { return c.check(time.Since(begin)) })
				if took := time.Since(begin); !errors.Is(err, c.want) || took < c.after || took > c.after+30*time.Second {
					t.Errorf("got %v after %s, want %v after %s", err, took, c.want, c.after)
				}
			})
		})
	}
}

func TestAWaitSaysWhatItIsForAndEndsACheckThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		calls := 0
		err := Waiter{Out: &out}.Eventually(t.Context(), "pod a runs", func(ctx context.Context) (string, error) {
			if calls++; calls == 1 {
				return "phase Pending", nil
			}
			<-ctx.Done()
			return "", ctx.Err()
		})
		if want := "pod a runs: nothing has moved for 6m0s: phase Pending"; err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
		if want := "1m0s  until pod a runs; now: phase Pending\n"; !strings.Contains(out.String(), want) {
			t.Errorf("it said %q, want %q", out.String(), want)
		}
	})
}
