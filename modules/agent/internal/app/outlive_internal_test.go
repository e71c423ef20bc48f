package app

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestAManagedTargetOutlivesTheFlush(t *testing.T) {
	for flush, want := range map[time.Duration]time.Duration{3 * time.Second: 3 * time.Second, time.Hour: outliveLimit} {
		synctest.Test(t, func(t *testing.T) {
			s := &shutdown{done: make(chan struct{})}
			defer time.AfterFunc(flush, func() { close(s.done) }).Stop()
			ended, cancel := context.WithCancel(t.Context())
			cancel()
			began := time.Now()
			err := s.outlivedBy(func(ctx context.Context) error {
				<-ctx.Done()
				return nil
			})(ended)
			if took := time.Since(began); took != want || err != nil {
				t.Errorf("with a flush of %s the target has ended after %s, with %v", flush, took, err)
			}
		})
	}
}
