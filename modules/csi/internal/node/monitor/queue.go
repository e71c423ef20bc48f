package monitor

import (
	"cmp"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/stack"
)

// places is how many repairs of each urgency may run for each processor. If all began at once, they would share the
// processors and miss their deadlines together.
var places = [...]int{stack.Routine: 4, stack.Outage: 8, stack.Failover: 12}

const (
	// A repair counts as hanging, and gives up its place, when none has ended for stallTime, or after longestHold.
	stallTime   = 2 * time.Second
	longestHold = 10 * time.Second
	// longestWait is how long a repair yields to failovers.
	longestWait = 30 * time.Second
)

// queue decides when the repairs begin that are due.
type queue struct {
	processors       int
	waiting, holding []*volume
	// progressed is when a repair has last ended.
	progressed time.Time
}

func (q *queue) replace(due []*volume) {
	slices.SortFunc(due, func(a, b *volume) int { return cmp.Or(cmp.Compare(b.urgency, a.urgency), a.queued.Compare(b.queued)) })
	q.waiting = due
}

// admit returns the repairs that begin now.
func (q *queue) admit() (admitted []*volume) {
	now := time.Now()
	q.holding = slices.DeleteFunc(q.holding, func(v *volume) bool {
		held := now.Sub(v.admitted)
		return min(held, now.Sub(q.progressed)) >= stallTime || held >= longestHold
	})
	var taken [len(places)]int
	for _, v := range q.holding {
		taken[v.urgency]++
	}
	var left []*volume
	for _, v := range q.waiting {
		yields := v.urgency < stack.Failover && taken[stack.Failover] > 0 && now.Sub(v.queued) < longestWait
		if full := taken[v.urgency] >= places[v.urgency]*q.processors; (yields || full) && !v.seen.Immediate {
			left = append(left, v)
			continue
		}
		v.begin(now)
		taken[v.urgency]++
		admitted = append(admitted, v)
	}
	q.waiting, q.holding = left, append(q.holding, admitted...)
	return admitted
}

func (q *queue) finish(v *volume) {
	q.holding, q.progressed = slices.DeleteFunc(q.holding, func(other *volume) bool { return other == v }), time.Now()
}

// recheck says when admit should look for repairs that hang. It is nil while none waits.
func (q *queue) recheck() <-chan time.Time {
	if len(q.waiting) == 0 {
		return nil
	}
	return time.After(stallTime / 4)
}
