package kube

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestConnectionsAreClosedOnlyWhenNothingIsAnswered(t *testing.T) {
	for name, c := range map[string]struct {
		between          time.Duration
		closes, attempts int64
	}{"busy": {time.Second / 3, 0, 30}, "dead": {time.Hour, 1, 60}} {
		synctest.Test(t, func(t *testing.T) {
			var closes, attempts atomic.Int64
			var requests sync.WaitGroup
			r := &retrier{closeAll: func() { closes.Add(1) }}
			for i := range time.Duration(30) {
				takes := (i + 1) * c.between
				requests.Go(func() {
					err := r.request(t.Context(), func(ctx context.Context) error {
						attempts.Add(1)
						select {
						case <-time.After(takes):
						case <-ctx.Done():
							takes = 0
						}
						return ctx.Err()
					})
					if err != nil {
						t.Errorf("%s: %v", name, err)
					}
				})
			}
			if requests.Wait(); closes.Load() != c.closes || attempts.Load() != c.attempts {
				t.Errorf("%s: closed %d times, in %d attempts", name, closes.Load(), attempts.Load())
			}
		})
	}
}
