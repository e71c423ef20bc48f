package mirror

import "testing"

// The holder crashes while a write has reached only one replica. A storage node compares the replicas before the next pod starts.
func TestAComparisonAfterACrashRaisesNoAlarm(t *testing.T) {
	for _, replicas := range []int32{2, 3} {
		for _, openBefore := range []bool{false, true} {
			scenario(t, replicas, 1, func(m *model, a, b *replica) {
				b.lagging = true
				m.request(write, 2)
				m.plugin.kill()
				b.lagging = false
				m.holdWithoutPod()
				if openBefore {
					m.until("it is open", func() bool { return m.state().Open() })
				}
				got := m.verified()
				m.expect(got.DifferentBytes == 0 && got.Error == "", "the result is %+v", got)
				m.until("all are current", func() bool { return len(m.current()) == int(replicas) })
				m.expect(a.data == b.data && a.durable == a.data && !m.object.Status.Open, "the replicas have %v and %v: %+v", a.data, b.data, m.object.Status)

				b.compared = 0
				m.heal()
				m.expect(b.compared == 0, "the next pod has caused another rebuild")
			})
		}
	}
}
