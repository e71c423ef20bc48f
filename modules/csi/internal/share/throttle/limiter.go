// Package throttle keeps the clients of an NFS server within the write limits of its volume.
//
// io.max cannot do that. The kernel charges the page cache of its own threads to the root cgroup, and so it does not limit
// what nfsd has written. A Relay therefore stands before nfsd, and delays the replies to writes. A client has only as many
// requests in flight as its session has slots, so it sends no faster than it gets those replies.
package throttle

import (
	"context"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const mebi = 1 << 20

// Limiter is shared by all clients of a volume. It is safe for concurrent use.
type Limiter struct {
	mutex sync.Mutex
	// iops and mibps are 0 without a limit.
	iops, mibps   int64
	writes, bytes *rate.Limiter
	liftedUntil   time.Time
	// changed is closed and replaced at each change. switched is, only when Active changes its result.
	changed, switched chan struct{}
}

// NewLimiter returns one without limits.
func NewLimiter() *Limiter {
	return &Limiter{writes: perSecond(0), bytes: perSecond(0), changed: make(chan struct{}), switched: make(chan struct{})}
}

// perSecond saves up a tenth of a second, as io.max does. That makes up for timers that fire late.
func perSecond(limit int64) *rate.Limiter {
	if limit == 0 {
		return rate.NewLimiter(rate.Inf, mebi)
	}
	return rate.NewLimiter(rate.Limit(limit), int(max(1, limit/10)))
}

// Set takes the write limits, and ignores those of reads.
func (l *Limiter) Set(limits v1alpha1.IOLimits) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.iops == limits.WriteIOPS && l.mibps == limits.WriteMiBps {
		return
	}
	wasActive := l.active()
	l.iops, l.mibps = limits.WriteIOPS, limits.WriteMiBps
	l.writes, l.bytes = perSecond(l.iops), perSecond(l.mibps*mebi)
	signal(&l.changed)
	if l.active() != wasActive {
		signal(&l.switched)
	}
}

// LiftUntil lets all writes pass until then. A time in the past restores the limits.
func (l *Limiter) LiftUntil(end time.Time) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.liftedUntil = end
	signal(&l.changed)
}

func signal(waiters *chan struct{}) {
	close(*waiters)
	*waiters = make(chan struct{})
}

// Active reports whether there is a write limit. The channel is closed when that changes.
func (l *Limiter) Active() (bool, <-chan struct{}) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.active(), l.switched
}

func (l *Limiter) active() bool { return l.iops > 0 || l.mibps > 0 }

// Wait returns when the limits admit one write of this size, when they change, or when ctx ends. It returns by the
// latest time in any case. A write that the limits would not admit by then does not count, so no debt outlasts the load.
func (l *Limiter) Wait(ctx context.Context, size int64, latest time.Time) {
	delay, changed := l.reserve(size, time.Until(latest))
	if delay <= 0 {
		return
	}
	select {
	case <-time.After(delay):
	case <-changed:
	case <-ctx.Done():
	}
}

func (l *Limiter) reserve(size int64, longest time.Duration) (time.Duration, <-chan struct{}) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	now := time.Now()
	if now.Before(l.liftedUntil) {
		return 0, nil
	}
	if max(debt(l.writes, now), debt(l.bytes, now)) >= longest {
		return longest, l.changed
	}
	delay := l.writes.ReserveN(now, 1).DelayFrom(now)
	for size > 0 {
		part := min(size, int64(l.bytes.Burst())) // no reservation may be larger
		delay = max(delay, l.bytes.ReserveN(now, int(part)).DelayFrom(now))
		size -= part
	}
	return min(delay, longest), l.changed
}

// debt is the time that a limit needs for what it has admitted already.
func debt(limit *rate.Limiter, now time.Time) time.Duration {
	return limit.ReserveN(now, 0).DelayFrom(now)
}
