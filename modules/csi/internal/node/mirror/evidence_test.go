package mirror

import (
	"testing"
	"time"
)

// The ways in which another program can take the gate's counters away, as dmstats does.
var counterLosses = map[string]func(*device){
	"deleted": func(gate *device) { gate.counts = nil },
	"cleared": func(gate *device) { clear(gate.counts) },
}

func TestAReplicaIsComparedAsAWholeIfTheCountersHaveLostAWrite(t *testing.T) {
	for name, lose := range counterLosses {
		t.Run(name, func(t *testing.T) {
			scenario(t, 2, 1, func(m *model, a, b *replica) {
				b.cut = true
				m.request(write, 2)
				m.awaitOnly(a)
				lose(m.plugin.top())
				m.heal()
				m.expect(a.data == b.data, "the replicas have %v and %v", a.data, b.data)
			})
		})
	}
}

// A write reaches the member only after the copy has read the old data, and the counters lose that write.
func TestTheCopyDoesNotUndoAWriteThatTheCountersHaveLost(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		m.failWrites(b, 0)
		b.ailment, b.data[3] = sound, 0
		m.until("the copy begins", func() bool { return a.compared > 0 })
		a.lagging = true
		m.request(write, 3)
		m.pass(10 * time.Second)
		m.expect(b.data[3] == a.data[3], "the copy has not overwritten the write")
		a.lagging = false
		m.plugin.kernel.retry()
		m.plugin.top().counts[3] = 0
		m.heal()
	})
}

func TestAfterACrashAReplicaThatKeptItsCacheGoesOn(t *testing.T) {
	for _, lost := range []string{"a", "b"} {
		scenario(t, 2, 1, func(m *model, a, b *replica) {
			m.until("the pod has written", m.idle)
			written := a.data
			m.plugin.kill()
			r := m.replicas[lost]
			r.data, r.cache = r.durable, m.next()
			m.takeOver()
			m.heal()
			m.expect(a.data == written && b.data == written, "after %s has lost its cache, the replicas have %v and %v", lost, a.data, b.data)
		})
	}
}
