package mirror

import "testing"

func (m *model) beginCheckpoint() {
	if s := m.state(); s.Open() {
		v := m.plugin.mirrors.node.volumes.list()[0]
		go func() { _ = v.checkpoints.take(m.t.Context(), s.Holder, s.Members) }() // a fault may prevent it
	}
}

func (m *model) takeCheckpoint() {
	m.until("the first checkpoint is there", func() bool { return m.object.Status.Checkpoint != nil })
	first := m.object.Status.Checkpoint.ID
	m.beginCheckpoint()
	m.until("there is a new one", func() bool { return m.object.Status.Checkpoint.ID != first })
}

// crashAndHeal checks that the replicas end up equal, and how many chunks of b are read for that.
func (m *model) crashAndHeal(want int) {
	a, b := m.replicas["a"], m.replicas["b"]
	m.plugin.kill()
	m.takeOver()
	b.compared = 0
	m.heal()
	m.expect(a.data == b.data, "the replicas have %v and %v", a.data, b.data)
	m.expect(b.compared == want, "%d chunks were compared, want %d", b.compared, want)
}

func TestACrashCostsOnlyWhatWasWrittenLately(t *testing.T) {
	for _, minCurrent := range []int32{1, 2} {
		for _, lagging := range []string{"a", "b"} {
			scenario(t, 2, minCurrent, func(m *model, _, _ *replica) {
				m.takeCheckpoint()
				m.replicas[lagging].lagging = true
				m.request(write, 2)
				m.crashAndHeal(3 - int(minCurrent)) // while pods write, the test of a new leg's speed rewrites its first block
			})
		}
	}
}

func TestAWriteInFlightDuringACheckpointIsCompared(t *testing.T) {
	run := func(m *model, _, b *replica) {
		b.lagging = true
		m.request(write, 2)
		m.takeCheckpoint()
		m.crashAndHeal(2)
	}
	scenario(t, 2, 1, run)
	if sabotaged(t, 2, 1, busyHidden, run) == nil {
		t.Error("the scenario does not depend on the busy ranges")
	}
}

func TestWithoutItsCountersAReplicaIsComparedWhole(t *testing.T) {
	scenario(t, 2, 1, func(m *model, _, b *replica) {
		m.takeCheckpoint()
		b.counters = nil
		m.crashAndHeal(regions)
	})
}

func TestAReplicaThatWasGivenUpAtAShutdownNeedsNoCounters(t *testing.T) {
	scenario(t, 2, 1, func(m *model, _, b *replica) {
		m.takeCheckpoint()
		m.request(write, 1)
		mirrors := m.plugin.mirrors
		go func() { _ = mirrors.Reduce(m.t.Context()) }()
		m.until("b is recorded as behind", func() bool { return m.object.Status.Checkpoint.Behind["b"] == "a" })
		m.request(write, 3)
		b.data, b.cache = b.durable, m.next()
		m.crashAndHeal(1)
		m.expect(len(m.object.Status.Checkpoint.Behind) == 0, "b is still recorded as behind")
	})
}
