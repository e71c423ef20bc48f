package monitor

import (
	"slices"
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/node/stack"
)

func TestARepairThatProtectsDataWaitsForNoPlace(t *testing.T) {
	q := queue{processors: 1}
	for range 50 {
		q.waiting = append(q.waiting, &volume{urgency: stack.Failover}, &volume{urgency: stack.Failover, seen: stack.Symptoms{Immediate: true}})
	}
	if q.admit(); len(q.waiting) == 0 || slices.ContainsFunc(q.waiting, func(v *volume) bool { return v.seen.Immediate }) {
		t.Errorf("%d wait, and not only those that can", len(q.waiting))
	}
}
