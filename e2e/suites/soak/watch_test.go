package soak

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/suite/ledger"
)

const (
	poll = time.Second
	// overdue is how long a volume may stand still before further faults wait for it. They would hide a stall.
	overdue = 3 * time.Minute
	// aftermath is how long after an outage a kernel may still report it.
	aftermath = 2 * time.Minute
)

// moment is a time that goroutines share. Its zero value is long ago.
type moment struct{ unixNano atomic.Int64 }

func (m *moment) set()               { m.unixNano.Store(time.Now().UnixNano()) }
func (m *moment) age() time.Duration { return time.Since(time.Unix(0, m.unixNano.Load())) }

// watch returns at the first stall or error, also while a writer's supervisor waits for its pod.
func (s *soak) watch(ctx context.Context) error {
	seen := map[*writer][2]int{}
	for ; ctx.Err() == nil; wait(ctx, 2*poll) {
		for _, w := range s.writers {
			log, err := w.log()
			if err != nil {
				return fmt.Errorf("%s: %w", w.Claim, err)
			}
			if now := [2]int{log.Pod, log.Rounds}; log.Rounds > 0 && now != seen[w] {
				seen[w] = now
				w.progressed.set()
			}
			limit := ledger.StallLimit
			if log.Rounds == 0 { // Kubernetes backs off from an attachment or a mount that has failed
				limit *= 2
			}
			if still := w.progressed.age(); min(still, s.disturbed.age()) > limit {
				return fmt.Errorf("%s, pod %d: it has stalled for %s without a fault, and for %s in all", w.Claim, log.Pod, limit, still.Round(time.Second))
			}
		}
		if err := s.checkKernels(); err != nil {
			return err
		}
	}
	return nil
}

func (s *soak) checkKernels() error {
	var explained []lab.KernelError
	if s.disturbed.age() < aftermath {
		explained = append(explained, lab.DeviceError, lab.HungTask)
	}
	// Only thin volumes may fail, and only they have xfs.
	if slices.ContainsFunc(s.writers, func(w *writer) bool { return w.lostCache(*w.began.Load()) || w.failed.age() < aftermath }) {
		explained = append(explained, lab.DeviceError, lab.XFSError, lab.LostWrite)
	}
	return s.Kernels.Check(explained...)
}

// awaitOverdue returns when no volume is overdue.
func (s *soak) awaitOverdue(ctx context.Context) {
	for _, w := range s.writers {
		if w.progressed.age() > overdue {
			s.T.Logf("%s has stood still for %s; the next fault waits for it", w.Claim, w.progressed.age().Round(time.Second))
		}
		for ctx.Err() == nil && w.progressed.age() > overdue {
			wait(ctx, poll)
		}
	}
}
