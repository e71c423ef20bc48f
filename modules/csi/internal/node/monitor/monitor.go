// Package monitor keeps the staged volumes of a node working between kubelet's calls. It reads the node once
// for each round, and queues the repairs that are due, failovers first.
package monitor

import (
	"context"
	"maps"
	"runtime"
	"sync"
	"time"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/csi/internal/node/stack"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

const (
	// tick is how often the links of all volumes are read. The kernel has no event for a connection that is lost while idle.
	tick = 2 * time.Second
	// A change begins the next round early, after a rest of so many times what the last round took.
	restFactor = 10
	// timeout bounds one repair, from the moment at which it is admitted.
	timeout = time.Minute
)

// Host has the stacks; stack.Host is one.
type Host interface {
	Survey() (map[layer.Volume]stack.Symptoms, error)
	FailOver(ctx context.Context, v layer.Volume) (failure string, err error)
	Repair(ctx context.Context, v layer.Volume) (failure string, err error)
	ReportFailure(ctx context.Context, v layer.Volume, failure string) error
	MarkMounts()
}

// Alarm has the next round begin early.
type Alarm chan struct{}

// NewAlarm returns one that has not rung.
func NewAlarm() Alarm { return make(Alarm, 1) }

// Ring does not wait.
func (a Alarm) Ring() {
	select {
	case a <- struct{}{}:
	default:
	}
}

// monitor belongs to the goroutine of Run.
type monitor struct {
	host      Host
	log       logr.Logger
	volumes   map[layer.Volume]*volume
	queue     queue
	lastError string
	marked    time.Time
}

// Run repairs volumes until ctx ends.
func Run(ctx context.Context, host Host, alarm Alarm, log logr.Logger) {
	var repairs sync.WaitGroup
	defer repairs.Wait()
	m := &monitor{host: host, log: log, volumes: map[layer.Volume]*volume{}, queue: queue{processors: runtime.GOMAXPROCS(0)}}
	ticks, ended := time.Tick(tick), make(chan *volume)
	var early Alarm
	for rested := m.round(); ; {
		for _, v := range m.queue.admit() {
			repairs.Go(func() {
				v.repair(ctx, host, log)
				select {
				case ended <- v:
				case <-ctx.Done():
				}
			})
		}
		select {
		case <-ctx.Done():
			return
		case v := <-ended:
			m.queue.finish(v)
			if v.finish() {
				alarm.Ring()
			}
		case <-m.queue.recheck():
		case <-rested:
			early = alarm
		case <-early:
			rested, early = m.round(), nil
		case <-ticks:
			rested, early = m.round(), nil
		}
	}
}

// round queues the repairs that are due. The channel says when the next one may begin.
func (m *monitor) round() (rested <-chan time.Time) {
	began := time.Now()
	seen, err := m.host.Survey()
	rested = time.After(restFactor * time.Since(began))
	if err != nil && err.Error() != m.lastError {
		m.lastError = err.Error()
		m.log.Error(err, "some staged volumes cannot be monitored")
	}
	maps.DeleteFunc(m.volumes, func(id layer.Volume, v *volume) bool {
		_, staged := seen[id]
		return !staged && !v.running()
	})
	var due []*volume
	for id, symptoms := range seen {
		if m.volumes[id] == nil {
			m.volumes[id] = &volume{Volume: id}
		}
		if v := m.volumes[id]; v.note(symptoms, began) {
			due = append(due, v)
		}
	}
	m.queue.replace(due)
	if time.Since(m.marked) >= wellPause {
		m.host.MarkMounts() // kubelet makes mounts of its own for a subPath
		m.marked = time.Now()
	}
	return rested
}
