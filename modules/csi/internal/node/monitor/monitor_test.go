package monitor_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/csi/internal/node/monitor"
	"github.com/distort-io/distort/modules/csi/internal/node/stack"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// host has one volume that the test changes, beside one whose repair hangs.
type host struct {
	sync.Mutex
	symptoms, failure string
	use               stack.Use
	refusal           error
	repairs           int
	reports           []string
}

func (h *host) Survey() (map[layer.Volume]stack.Symptoms, error) {
	h.Lock()
	defer h.Unlock()
	return map[layer.Volume]stack.Symptoms{{ID: "a"}: {Text: h.symptoms, Use: h.use}, {ID: "hangs"}: {Text: "no live path"}}, nil
}

func (h *host) Repair(ctx context.Context, v layer.Volume) (string, error) {
	if v.ID == "hangs" {
		<-ctx.Done()
		return "", ctx.Err()
	}
	h.Lock()
	defer h.Unlock()
	h.repairs++
	return h.failure, nil
}

func (h *host) ReportFailure(_ context.Context, _ layer.Volume, failure string) error {
	h.Lock()
	defer h.Unlock()
	if h.refusal == nil {
		h.reports = append(h.reports, failure)
	}
	return h.refusal
}

func (*host) MarkMounts() {}

func (h *host) FailOver(ctx context.Context, v layer.Volume) (string, error) { return h.Repair(ctx, v) }

func TestMonitor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, alarm := &host{}, monitor.NewAlarm()
		go monitor.Run(t.Context(), h, alarm, logr.Discard())
		// during changes the host and returns the repairs of that time.
		during := func(d time.Duration, change func()) int {
			h.Lock()
			h.repairs = 0
			change()
			h.Unlock()
			<-time.After(d)
			h.Lock()
			defer h.Unlock()
			return h.repairs
		}
		during(time.Second, func() {})
		if n := during(time.Minute, func() {}); n != 2 {
			t.Errorf("%d repairs of a volume that is well in a minute", n)
		}
		if n := during(2*time.Second, func() { h.symptoms = "no live path" }); n != 1 {
			t.Errorf("%d repairs right after a path was lost", n)
		}
		during(time.Minute, func() {})
		if n := during(time.Minute, func() {}); n != 3 {
			t.Errorf("%d repairs in a minute of a long outage", n)
		}
		if n := during(time.Millisecond, func() { h.symptoms = "a leg has failed"; alarm.Ring() }); n != 1 {
			t.Errorf("%d repairs right after an event of the kernel", n)
		}
		during(time.Minute, func() { h.use = stack.Use{Settled: true} })
		if n := during(6*time.Minute, func() {}); n != 12 {
			t.Errorf("%d repairs in six minutes of a mirror whose I/O is not counted", n)
		}
		during(time.Minute, func() { h.use.Requests = 1 })
		if n := during(6*time.Minute, func() {}); n != 2 {
			t.Errorf("%d repairs in six minutes of an idle mirror", n)
		}
		if n := during(30*time.Second, func() { h.use.Requests++ }); n != 1 {
			t.Errorf("%d repairs in the half minute after a request", n)
		}
		during(time.Minute, func() { h.use = stack.Use{} })
		during(time.Minute, func() { h.failure, h.refusal = "the cause", errors.New("no answer") })
		during(time.Minute, func() { h.failure, h.refusal = "what is left of it", nil })
		during(time.Minute, func() { h.failure = "" })
		during(time.Minute, func() { h.failure = "another cause" })
		if want := []string{"the cause", "another cause"}; !slices.Equal(h.reports, want) {
			t.Errorf("reported %q, want %q", h.reports, want)
		}
	})
}
