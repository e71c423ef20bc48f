package lock_test

import (
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
)

func TestADeadlineBeginsWithTheAdmission(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, processor := lock.NewAdmission(8), make(chan struct{}, 1)
		var late atomic.Int64
		lock.Each(make([]int, 500), 500, func(int, int) {
			ctx, leave, _ := a.Enter(t.Context(), "drive", 30*time.Second)
			defer leave()
			for range 5 {
				processor <- struct{}{}
				<-time.After(rand.N(40 * time.Millisecond))
				<-processor
			}
			if ctx.Err() != nil {
				late.Add(1)
			}
		})
		if late.Load() > 0 {
			t.Errorf("%d have missed their deadline", late.Load())
		}
	})
}

func TestWorkThatHangsHoldsNoPlace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, began := lock.NewAdmission(8), time.Now()
		for range 17 {
			if _, _, err := a.Enter(t.Context(), "drive", time.Hour); err != nil {
				t.Fatal(err)
			}
		}
		if waited := time.Since(began); waited != 2*time.Second {
			t.Errorf("it waited %s behind 16 that hang", waited)
		}
	})
}

func TestWorkDoesNotWaitBehindTheBacklogOfADriveThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := lock.NewAdmission(8)
		for range 100 {
			go func() { _, _, _ = a.Enter(t.Context(), "hangs", time.Hour) }()
		}
		synctest.Wait()
		began := time.Now()
		if _, _, err := a.Enter(t.Context(), "works", time.Hour); err != nil || time.Since(began) != time.Second {
			t.Errorf("it waited %s behind 100 that hang: %v", time.Since(began), err)
		}
	})
}
