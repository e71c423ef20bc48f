package mirror

import (
	"context"
	"io"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/blockdev"
)

// slowTracker delays the creation of a tracker until a leg is disconnected, for at most its limit.
type slowTracker struct {
	Disks
	Links
	limit        time.Duration
	disconnected chan struct{}
	// overtaken: the disconnect came first.
	overtaken bool
}

func (s *slowTracker) InMemory(name string, content []byte) (blockdev.Number, io.Closer, error) {
	select {
	case <-s.disconnected:
		s.overtaken = true
	case <-time.After(s.limit):
	}
	return s.Disks.InMemory(name, content)
}

func (s *slowTracker) Disconnect(ctx context.Context, leg Leg) error {
	close(s.disconnected)
	return s.Links.Disconnect(ctx, leg)
}

func TestALostLegIsDisconnectedWhenItsTrackerIsReadyOrOverdue(t *testing.T) {
	for name, c := range map[string]struct {
		patience, tracker time.Duration
		overtaken         bool
	}{
		"ready":   {patience: time.Hour, tracker: 100 * time.Millisecond},
		"overdue": {patience: 2 * time.Second, tracker: time.Minute, overtaken: true},
	} {
		t.Run(name, func(t *testing.T) {
			m := newModel(t, 2, 1, noSabotage)
			m.plugin()
			slow := &slowTracker{Disks: m.mirrors.Disks, Links: m.mirrors.Links, limit: c.tracker, disconnected: make(chan struct{})}
			m.mirrors.Disks, m.mirrors.Links, m.mirrors.Patience = slow, slow, c.patience
			m.replicas["b"].cut = true
			m.plugin()
			select {
			case <-slow.disconnected:
			default:
				t.Fatal("the lost leg was not disconnected")
			}
			if slow.overtaken != c.overtaken {
				t.Errorf("disconnected before the tracker was ready: %t, want %t", slow.overtaken, c.overtaken)
			}
		})
	}
}
