package bench

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/measure/programs"
)

// event tells of a change; no caller waits for it.
const event = "POST events"

// costs are the requests for the objects of one volume in each phase: no
// GET, no LIST and no conflict.
var costs = map[string]requests{
	create:    {"POST nvmepartitions": 1, "PATCH nvmepartitions": 1, "PATCH nvmepartitions/status": 1, event: 1},
	publish:   {"POST nvmevolumeattachments": 1, "PATCH nvmevolumeattachments/status": 1, event: 1},
	unpublish: {"DELETE nvmevolumeattachments": 1, "PATCH nvmevolumeattachments/status": 1, "PATCH nvmevolumeattachments": 2, event: 1},
	remove:    {"DELETE nvmepartitions": 1, "PATCH nvmepartitions": 2, event: 1},
}

// ofVolumes leaves out the writes of the inventory, which volumes share as they come.
func (r requests) ofVolumes() requests {
	out := maps.Clone(r)
	maps.DeleteFunc(out, func(what string, _ float64) bool {
		return strings.HasSuffix(what, " nvmedevices/status") || strings.HasSuffix(what, " rdmastoragenodes/status")
	})
	return out
}

// TestRequestsAreCountedExactly has the API server count what the three programs ask of it.
func TestRequestsAreCountedExactly(t *testing.T) {
	const many = 32
	s := programs.Start(t, programs.Options{
		Node: []string{"DISTORT_HELPER_DRIVES=2"}, Flags: map[string][]string{programs.Agent: {"--check-interval=1s", "--scan-interval=1s"}},
	})
	b := &bench{t: t, system: s, product: newDriver(s.CSI)}
	b.claim(2)
	b.fill(many)
	b.settle(2 * time.Second)

	// A watch that a busy machine holds up costs a request more. What the programs
	// themselves cost is in every round.
	owed := maps.Clone(costs)
	for round := 0; round < 5 && len(owed) > 0; round++ {
		names := b.more(many)
		for _, c := range b.product.calls() {
			before := count(t, s)
			_, err := run(t.Context(), many, names, c)
			must(t, err)
			b.settle(time.Second)
			got := count(t, s).since(before).ofVolumes()
			t.Logf("%d times %s: %v", many, c.phase, got)
			if maps.EqualFunc(got, costs[c.phase], func(all, each float64) bool { return all == many*each }) {
				delete(owed, c.phase)
			}
		}
	}
	if len(owed) > 0 {
		t.Errorf("want for each volume: %v", owed)
	}

	if got := b.rest(2*time.Second, 3*time.Second).Requests.ofVolumes(); len(got) > 0 {
		t.Errorf("idle programs asked for %v", got)
	}
	if got := b.restart().Requests; got.writes() > 0 {
		t.Errorf("an agent that was restarted asked for %v", got)
	}
}
