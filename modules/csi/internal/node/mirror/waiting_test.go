package mirror

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
)

// mustRest lets the plugin work, and then demands that no queue or gate holds a request without being parked. The kernel
// retries such a request in a busy loop.
func (m *model) mustRest() {
	m.pass(30 * time.Second)
	for _, d := range m.plugin.kernel.live() {
		m.expect(d.paths() == 0 || len(d.held) == 0, "%s spins with %d requests: %+v", d.Name, len(d.held), m.state())
	}
}

// mayRest is false while a drive fails requests or a mirror holds them, and while a change of a device waits for I/O.
func (m *model) mayRest() bool {
	return !slices.ContainsFunc(slices.Collect(maps.Values(m.replicas)), (*replica).ill) &&
		!slices.ContainsFunc(m.plugin.kernel.live(), func(d *device) bool { return gate.Troubled(d.Device) || d.suspending && !d.Parked })
}

// waitWithEveryRequest begins read-ahead after each other kind of request.
func (m *model) waitWithEveryRequest() {
	for region, op := range []operation{write, readAhead, read, readAhead} {
		m.request(op, region)
		m.mustRest()
	}
}

// removeDisks does what the kernel does when a target says "do not retry".
func (m *model) removeDisks(replicas ...*replica) {
	for _, c := range m.plugin.kernel.connections {
		if slices.Contains(replicas, c.replica) {
			c.cut, c.closed = true, true
		}
	}
}

func TestNothingSpinsWhileTooFewReplicasAreCurrent(t *testing.T) {
	scenario(t, 2, 2, func(m *model, a, _ *replica) {
		a.cut = true
		m.mustRest()
		m.waitWithEveryRequest()
		m.heal()
	})
}

func TestNothingSpinsWhileTheLastReplicaHasNoDisk(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		a.cut = true
		m.awaitOnly(b)
		m.mustRest()
		m.removeDisks(b)
		m.waitWithEveryRequest()
		m.heal()
	})
}

func TestNothingSpinsWhileNoReplicaHasADisk(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		m.removeDisks(a, b)
		m.waitWithEveryRequest()
		m.mend(b)
		m.awaitOnly(b)
		m.heal()
	})
}

func TestReadAheadDoesNotSpinUntilARepairHasEnded(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		m.removeDisks(a, b)
		m.request(write, 0)
		m.request(read, 1)
		m.mustRest()
		connected := make(chan struct{})
		go func() {
			_ = m.plugin.mirrors.node.volumes.with(m.t.Context(), volumeHandle, func(*volume) error { <-connected; return nil })
		}()
		m.pass(time.Second)
		m.request(readAhead, 2)
		m.mustRest()
		close(connected)
		m.heal()
	})
}

func TestNothingSpinsWhenAReplicaIsLostDuringAFailover(t *testing.T) {
	for _, minCurrent := range []int32{1, 2} {
		for moment := range time.Duration(16) {
			scenario(t, 1+minCurrent, minCurrent, func(m *model, a, b *replica) {
				a.cut = true
				m.pass(moment * effectTime)
				m.removeDisks(b)
				m.waitWithEveryRequest()
				m.heal()
			})
		}
	}
}

func TestThePluginIsKilledWhileReadAheadPassesTheGate(t *testing.T) {
	for moment := range time.Duration(20) {
		scenario(t, 2, 2, func(m *model, a, _ *replica) {
			a.cut = true
			m.request(write, 0)
			m.mustRest()
			m.expect(slices.ContainsFunc(m.plugin.kernel.live(), func(d *device) bool { return d.Target == devmapper.Multipath && d.Parked }), "no queue is parked")
			m.request(readAhead, 1)
			m.pass(moment * effectTime)
			m.plugin.kill()
			m.request(readAhead, 2)
			m.request(read, 3)
			m.start(m.plugin.kernel)
			m.mustRest()
			m.heal()
		})
	}
}
