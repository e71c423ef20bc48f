package mirror

import (
	"slices"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

func (m *model) beginCheckpoint() {
	if s := m.state(); s.open() {
		v := &volume{Mirrors: m.plugin.mirrors, Handle: volumeHandle}
		go func() { _ = v.checkpoint(m.t.Context(), s.Holder, s.Members) }() // a fault may prevent it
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

func TestOnlyAWorkingSetThatMovesNeedsCheckpoints(t *testing.T) {
	for name, c := range map[string]struct {
		// areas are those of 100 that are written between two looks.
		areas func(look int) (from, to int)
		want  int
	}{
		"idle":               {func(int) (int, int) { return 0, 0 }, 0},
		"a steady tenth":     {func(int) (int, int) { return 0, 10 }, 0},
		"always all":         {func(int) (int, int) { return 0, 100 }, 0},
		"all, then one area": {func(look int) (int, int) { return 0, max(1, 100-100*look) }, 1},
		"a log":              {func(look int) (int, int) { return look, look + 1 }, 4},
	} {
		h, counts, taken := &heat{}, make([]uint64, 100), 0
		for look := range 20 {
			counts = slices.Clone(counts)
			for area, to := c.areas(look); area < to; area++ {
				counts[area]++
			}
			if h.worthIt(devmapper.Writes{Area: 1 << 30, Counts: counts}) {
				h.since, taken = counts, taken+1
			}
		}
		if taken != c.want {
			t.Errorf("%s: %d checkpoints, want %d", name, taken, c.want)
		}
	}
}

func TestBusyRangesCoverEachBusyArea(t *testing.T) {
	w := devmapper.Writes{Area: chunkSize}
	for i := range 200 {
		w.Busy = append(w.Busy, i*i)
	}
	const size = 1 << 40
	busy := busyRanges(w)
	idle := holes{(&baseline{Busy: busy}).idle(size)}
	for _, area := range w.Busy {
		if offset := int64(area) * chunkSize; idle.skip(offset, size) != offset || len(busy) > v1alpha1.MaxBusyRanges {
			t.Fatalf("area %d is skipped, with %d ranges", area, len(busy))
		}
	}
}
