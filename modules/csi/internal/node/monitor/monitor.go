// Package monitor keeps the staged volumes of a node working between kubelet's calls.
package monitor

import (
	"context"
	"sync"
	"time"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

const (
	// tick is how often the links of all volumes are read.
	tick = 2 * time.Second
	// A volume is repaired at once when its symptoms change. While they last, the pause doubles up to
	// longestPause, because each repair asks the API server. One without symptoms is looked at every wellPause.
	longestPause = 20 * time.Second
	wellPause    = 30 * time.Second
	// A change begins the next round early, after a rest of so many times what the last round took.
	restFactor = 10
	// timeout bounds one repair.
	timeout = time.Minute
)

// Host has the stacks; stack.Host is one.
type Host interface {
	Symptoms() (map[layer.Volume]string, error)
	Changes(ctx context.Context) <-chan struct{}
	Repair(ctx context.Context, v layer.Volume) (failure string, err error)
	ReportFailure(ctx context.Context, v layer.Volume, failure string) error
	MarkMounts()
}

// watched is what the monitor remembers of a volume. Its repair holds the lock.
type watched struct {
	sync.Mutex
	symptoms string
	pause    time.Duration
	due      time.Time
	// unreported is a failure that the control plane does not have yet; failed is set until the volume works again.
	unreported string
	failed     bool
}

// Run repairs volumes until ctx ends. Each has its own goroutine, so one that hangs holds up no other.
func Run(ctx context.Context, host Host, log logr.Logger) {
	var repairs sync.WaitGroup
	defer repairs.Wait()
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	changes := host.Changes(ctx)
	volumes, lastError, marked := map[layer.Volume]*watched{}, "", time.Time{}
	for {
		if time.Since(marked) >= wellPause {
			host.MarkMounts() // kubelet makes mounts of its own for a subPath
			marked = time.Now()
		}
		began := time.Now()
		symptoms, err := host.Symptoms()
		rested := time.After(restFactor * time.Since(began))
		if err != nil && err.Error() != lastError {
			lastError = err.Error()
			log.Error(err, "some staged volumes cannot be monitored")
		}
		known := volumes
		volumes = make(map[layer.Volume]*watched, len(symptoms))
		for v, now := range symptoms {
			w := known[v]
			if w == nil {
				w = &watched{}
			}
			if volumes[v] = w; w.begin(now) {
				repairs.Go(func() { w.repair(ctx, host, v, log) })
			}
		}
		if !await(ctx, ticker.C, rested, changes) {
			return
		}
	}
}

// await returns false when ctx has ended, and true when the next round is due.
func await(ctx context.Context, ticks, rested <-chan time.Time, changes <-chan struct{}) bool {
	var early <-chan struct{}
	for {
		select {
		case <-ctx.Done():
			return false
		case <-rested:
			early = changes
		case <-early:
			return true
		case <-ticks:
			return true
		}
	}
}

// begin reports whether a repair is due, and then has taken the lock.
func (w *watched) begin(symptoms string) bool {
	if !w.TryLock() {
		return false
	}
	switch changed := symptoms != w.symptoms; {
	case !changed && time.Now().Before(w.due):
		w.Unlock()
		return false
	case symptoms == "":
		w.pause = wellPause
	case changed:
		w.pause = tick
	default:
		w.pause = min(2*w.pause, longestPause)
	}
	w.symptoms = symptoms
	return true
}

func (w *watched) repair(ctx context.Context, host Host, v layer.Volume, log logr.Logger) {
	defer w.Unlock()
	defer func() { w.due = time.Now().Add(w.pause) }()
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	failure, err := host.Repair(limited, v)
	if failure != "" && !w.failed {
		w.unreported = failure
	}
	if err == nil {
		w.failed = failure != ""
	}
	if err == nil && w.unreported != "" {
		if err = host.ReportFailure(limited, v, w.unreported); err == nil {
			w.unreported = ""
		}
	}
	if err != nil && ctx.Err() == nil {
		log.Error(err, "a staged volume could not be repaired", "volume", v.ID)
	}
}
