package mirror

import (
	"context"
	"io"
	"sync"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/devmapper"
)

// signalling closes a channel at its first and only disconnect.
type signalling struct {
	Links
	disconnected chan struct{}
}

func (s signalling) Disconnect(ctx context.Context, leg Leg) error {
	close(s.disconnected)
	return s.Links.Disconnect(ctx, leg)
}

// slowTracker delays the creation of a tracker until a leg is disconnected, for at most its limit.
type slowTracker struct {
	Disks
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
			slow := &slowTracker{Disks: m.mirrors.Disks, limit: c.tracker, disconnected: make(chan struct{})}
			m.mirrors.Disks, m.mirrors.Links, m.mirrors.Patience = slow, signalling{m.mirrors.Links, slow.disconnected}, c.patience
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

// lostDuringLoad loses a replica while the first table is loaded into the top device. As in the kernel, that load
// then waits for I/O until the replica is disconnected.
type lostDuringLoad struct {
	*kernel
	top          string
	lost         *replica
	once         sync.Once
	disconnected chan struct{}
}

func (l *lostDuringLoad) Load(name string, t devmapper.Table) error {
	if name == l.top {
		l.once.Do(func() {
			l.mu.Lock()
			l.lost.cut = true
			l.mu.Unlock()
			<-l.disconnected
		})
	}
	return l.kernel.Load(name, t)
}

func TestAFailoverDoesNotWaitForALoadThatTheLostReplicaHoldsUp(t *testing.T) {
	m := newModel(t, 2, 1, noSabotage)
	m.plugin()
	m.replicas["b"].cut = true
	m.plugin()
	m.replicas["b"].cut = false
	l := &lostDuringLoad{kernel: m.kernel, top: m.state().Top, lost: m.replicas["b"], disconnected: make(chan struct{})}
	m.mirrors.Mapper, m.mirrors.Links = l, signalling{m.mirrors.Links, l.disconnected}
	for steps := 0; !l.lost.cut; steps++ { // the load comes when the rebuild has ended
		if steps == 60 {
			t.Fatalf("the rebuild does not end: %+v", m.state())
		}
		m.manage()
		m.recoverRegion()
		m.plugin()
	}
	if s := m.state(); len(m.current()) != 1 || len(s.Members) != 1 || len(s.Dropped) > 0 {
		t.Errorf("the repair that met the loss has not failed over: %d replicas are current, %+v", len(m.current()), s)
	}
}
