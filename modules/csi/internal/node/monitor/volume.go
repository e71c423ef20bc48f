package monitor

import (
	"cmp"
	"context"
	"time"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/csi/internal/node/stack"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

const (
	// A volume is repaired at once when its symptoms change. While they last, the pause doubles up to
	// longestPause, because each repair asks the API server. One that is well is looked at every wellPause.
	longestPause = 20 * time.Second
	wellPause    = 30 * time.Second
	// idlePause is that of a mirror without I/O, whose filesystem can find no error and whose checkpoint cannot age.
	idlePause = 3 * time.Minute
	// tidyPause is how long the routine repair after a failover waits. The kernel notices the lost connections of
	// other volumes within half a keep-alive, and their failovers come first.
	tidyPause = 2 * time.Second
)

// volume is what the monitor remembers of one.
type volume struct {
	layer.Volume
	// seen are the latest symptoms, and treated those with which the last repair began.
	seen, treated stack.Symptoms
	// urgency ranks the repair that is queued or runs. queued and admitted are zero unless it does.
	urgency          stack.Urgency
	queued, admitted time.Time
	pause            time.Duration
	// due is when it is repaired without a change, and calm the earliest time for a routine repair.
	due, calm time.Time

	// Only a repair uses these. unreported is a failure that the control plane does not have yet, and failed is set
	// until the volume works again.
	unreported string
	failed     bool
}

func (v *volume) running() bool { return !v.admitted.IsZero() }

// idle reports whether it is settled, and has had no I/O since its last repair began.
func (v *volume) idle() bool {
	return v.seen.Settled && v.seen.Requests != 0 && v.seen.Requests == v.treated.Requests
}

// note reports whether a repair is due.
func (v *volume) note(symptoms stack.Symptoms, now time.Time) bool {
	v.seen = symptoms
	if v.pause == idlePause && !v.idle() && !v.running() {
		v.pause, v.due = wellPause, v.due.Add(wellPause-idlePause)
	}
	changed := v.seen.Differ(v.treated)
	if v.running() || !changed && now.Before(v.due) || symptoms.Urgency == stack.Routine && now.Before(v.calm) {
		v.queued = time.Time{}
		return false
	}
	v.urgency = symptoms.Urgency
	if !changed {
		v.urgency = min(v.urgency, stack.Outage) // a failover that was not possible must not hold the others up for ever
	}
	v.queued = cmp.Or(v.queued, now)
	return true
}

func (v *volume) begin(now time.Time) {
	switch {
	case v.seen.Text == "":
		v.pause = wellPause
	case v.seen.Differ(v.treated):
		v.pause = tick
	case v.idle() && v.pause >= wellPause:
		v.pause = idlePause
	case v.seen.Settled:
		v.pause = wellPause
	default:
		v.pause = min(2*v.pause, longestPause)
	}
	v.treated, v.queued, v.admitted = v.seen, time.Time{}, now
}

// finish reports whether the symptoms have changed during the repair.
func (v *volume) finish() (changed bool) {
	now := time.Now()
	v.admitted, v.due = time.Time{}, now.Add(v.pause)
	if v.treated.Urgency == stack.Failover {
		v.calm = now.Add(tidyPause)
	}
	return v.seen.Differ(v.treated)
}

func (v *volume) repair(ctx context.Context, host Host, log logr.Logger) {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	repair := host.Repair
	if v.treated.Urgency == stack.Failover {
		repair = host.FailOver
	}
	failure, err := repair(limited, v.Volume)
	if failure != "" && !v.failed {
		v.unreported = failure
	}
	if err == nil && (failure != "" || v.treated.Urgency != stack.Failover) { // a failover does not look at the upper layers
		v.failed = failure != ""
	}
	if err == nil && v.unreported != "" {
		if err = host.ReportFailure(limited, v.Volume, v.unreported); err == nil {
			v.unreported = ""
		}
	}
	if err != nil && ctx.Err() == nil {
		log.Error(err, "a staged volume could not be repaired", "volume", v.ID)
	}
}
