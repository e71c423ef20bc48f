package link

import (
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

const (
	// maxRetries is how many repairs in a row release a queue that then fails all paths again.
	maxRetries = 3
	// retryPause, times the retries so far, lies between two of them where no other replica can stand in. So a pod sees
	// no error that ends within 12 s, however often events wake the monitor.
	retryPause = 2 * time.Second
	// failingTime is what the kernel gets to fail a queue.
	failingTime = 50 * time.Millisecond
	// calmTime is longer than a request can take. Until then it may be failing one path after the other, and
	// would never get to the last if they were reinstated.
	calmTime = 40 * time.Second
	// promptTime is how long a request that has failed all paths within a second takes at most to fail one.
	promptTime = 500 * time.Millisecond
)

// pathFailures is what the repairs of a queue have seen.
type pathFailures struct {
	// So many paths have been failed since that time, and the first of them since began.
	paths        int
	since, began time.Time
	// retries is how often in a row all had failed, and next the earliest time for another retry or for giving up.
	retries int
	next    time.Time
	// gradual: the last time, they took longer to fail.
	gradual bool
}

// refuses reports whether the queue holds a request that has failed too often to be tried again.
func (q queue) refuses(d devmapper.Device) bool {
	seen, _ := q.retries.Load(q.all)
	return d.FailedPaths == devmapper.Paths && seen.retries >= maxRetries && !q.Now().Before(seen.next)
}

// recovered reports whether the requests that the last repair has released have succeeded.
func (q queue) recovered(d devmapper.Device, seen pathFailures) bool {
	if d.FailedPaths > 0 || seen.retries == 0 {
		return false
	}
	if !seen.gradual {
		return q.Now().Sub(seen.since) > promptTime
	}
	activity, err := q.Mapper.Activity(d.Number)
	return err == nil && activity.InFlight == 0
}

// reinstate gives the device all its paths back. While the target fails every request, its device is missing, and I/O
// waits. If it serves others and fails one again and again, that error is the pod's to see, and the queue is failed.
func (q queue) reinstate(ctx context.Context, st *layer.State) error {
	d := st.Queue
	seen, _ := q.retries.Load(q.all)
	q.retries.Delete(q.all)
	if seen.paths != d.FailedPaths {
		if seen.paths == 0 {
			seen.began = q.Now()
		}
		seen.paths, seen.since, seen.gradual = d.FailedPaths, q.Now(), q.Now().Sub(seen.began) > 2*promptTime
	}
	switch {
	case d.FailedPaths == devmapper.Paths && q.Now().Before(seen.next):
		q.retries.Store(q.all, seen)
		return nil
	case d.FailedPaths == devmapper.Paths:
		if err := q.Probe(ctx, st.Namespace); err != nil {
			if !d.Queueing {
				err = errors.Join(err, q.Mapper.SetQueueing(d.Name, true))
			} else if errors.Is(err, unix.EIO) && !slices.ContainsFunc(st.Paths, func(p initiator.Path) bool { return !q.Initiator.Idle(p) }) {
				err = errors.Join(err, q.park(ctx, d))
			}
			return layer.Errorf(layer.ErrAway, "the target of volume %s serves no I/O: %v", q.ID, err)
		}
		if seen.retries < maxRetries {
			next := q.Now().Add(time.Duration(seen.retries+1) * q.retryPause)
			q.retries.Store(q.all, pathFailures{since: q.Now(), next: next, retries: seen.retries + 1, gradual: seen.gradual})
		} else if err := q.failQueue(d); err != nil {
			return err
		}
	case d.Queueing && q.Now().Sub(seen.since) < calmTime && !q.recovered(d, seen):
		q.retries.Store(q.all, seen)
		return nil
	}
	if d.FailedPaths > 0 {
		if err := q.Mapper.Reinstate(d); err != nil {
			return err
		}
	}
	if d.Queueing && d.FailedPaths == 0 {
		return nil
	}
	return q.Mapper.SetQueueing(d.Name, true)
}

func (q queue) failQueue(d devmapper.Device) error {
	if !q.failsRefused {
		return nil // its mirror has other replicas to ask, and a queue above
	}
	q.Log.Info("the target keeps failing a request; the I/O that is queued fails", "volume", q.ID)
	err := q.Mapper.SetQueueing(d.Name, false)
	<-time.After(failingTime)
	return err
}
