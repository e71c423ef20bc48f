package mirror

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// without runs requests of the pod while a replica is away.
func (m *model) without(r *replica, op operation, where ...int) {
	r.cut = true
	for _, region := range where {
		m.request(op, region)
	}
	m.until("the requests end", m.idle)
	r.cut = false
}

func TestAReplicaThatMissedADiscardGetsItsSpaceBack(t *testing.T) {
	scenario(t, 2, 1, func(m *model, _, b *replica) {
		m.without(b, discard, 2)
		m.heal()
		m.expect(b.allocated == [regions]bool{true, true, false, true}, "it has allocated %v", b.allocated)
	})
}

func TestOnlyAReplicaThatHadErrorsIsComparedAsAWhole(t *testing.T) {
	for fault, want := range map[ailment]int{sound: 1, full: regions, refusing: regions} {
		scenario(t, 2, 1, func(m *model, a, b *replica) {
			b.cut, b.ailment = fault == sound, fault
			m.request(write, 2)
			m.awaitOnly(a)
			m.heal()
			m.expect(a.compared == want, "after ailment %d, %d regions were read", fault, a.compared)
		})
	}
}

// A write reaches the joining replica at once, and the member only after the copy has read the old data.
func TestTheCopyDoesNotUndoAWrite(t *testing.T) {
	for _, s := range []sabotage{noSabotage, notDrained} {
		err := sabotaged(t, 2, 1, s, func(m *model, a, b *replica) {
			m.without(b, write, 0, 3)
			m.until("the copy begins", func() bool { return a.compared > 0 })
			a.lagging = true
			m.request(write, 3)
			m.pass(10 * time.Second)
			m.expect(b.data[3] == a.data[3], "the copy has not overwritten the write")
			m.heal()
		})
		if (err != nil) != (s == notDrained) {
			t.Errorf("with sabotage %d: %v", s, err)
		}
	}
}

func TestARebuildEndsWhileABlockIsWrittenAllTheTime(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		m.without(b, write, 0)
		m.until("it heals", func() bool {
			a.lagging = false
			m.pass(0)
			a.lagging = true
			m.request(write, 0)
			return m.whole()
		})
	})
}

func TestTheJoiningReplicaIsNeverRead(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		m.without(b, write, 0, 3)
		m.until("the copy begins", func() bool { return a.compared > 0 })
		m.request(readAhead, 3)
		a.bad[3] = true
		m.request(read, 3)
		m.request(read, 1)
		m.until("the reads end", m.idle)
		m.expect(m.failed == 1, "%d reads have failed", m.failed)
		m.heal()
	})
}

func TestABadBlockIsTakenFromAnotherReplica(t *testing.T) {
	scenario(t, 3, 1, func(m *model, a, b *replica) {
		m.without(m.replicas["c"], write, 1, 2)
		a.bad[1], b.bad[2] = true, true
		m.until("it heals", m.whole)
	})
}

func TestTwoReplicasWithDifferentBadBlocksLoseNothing(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		a.bad[1], b.bad[2] = true, true
		m.request(read, 1)
		m.awaitOnly(b)
		m.until("it heals", m.whole)
		m.expect(!a.ill(), "its bad blocks are %v", a.bad)
	})
}

func TestUnreadableDataWaitsForTheAdministratorOrAWrite(t *testing.T) {
	for _, skips := range []bool{true, false} {
		scenario(t, 2, 1, func(m *model, a, b *replica) {
			m.without(b, write, 1, 2)
			a.bad[1] = true
			old := b.data[1]
			m.until("it is reported", func() bool { return m.object.Status.Replica("b").Unreadable != nil })
			m.plugin.kill()
			m.start(m.plugin.kernel)
			m.pass(unreadablePause / 2)
			got := cmp.Or(m.object.Status.Replica("b").Unreadable, &v1alpha1.UnreadableData{})
			m.expect(slices.Equal(got.Ranges, []v1alpha1.ByteRange{{Offset: record.ChunkSize, Length: 512}}) && b.data[1] == old && b.data[2] == a.data[2],
				"it reports %+v, and has %v", got, b.data)
			if skips {
				m.object.Spec.SkipUnreadable, m.object.ResourceVersion, m.unknown[1] = got.ID, m.next(), true
			} else {
				m.request(write, 1)
			}
			m.until("it heals", m.whole)
			m.expect(b.data[1] == old == skips, "it has %v", b.data)
		})
	}
}

func TestAnInterruptedRebuildGoesOnWhereItWas(t *testing.T) {
	for _, linkLost := range []bool{false, true} {
		scenario(t, 2, 1, func(m *model, a, b *replica) {
			b.ailment = full // so it must be compared as a whole
			m.request(write, 1)
			m.awaitOnly(a)
			a.bad[1], b.ailment = true, sound
			b.bad[1] = true
			m.until("it is reported", func() bool { return m.object.Status.Replica("b").Unreadable != nil })
			if b.cut = linkLost; !linkLost {
				m.request(read, 1)
			}
			m.until("the rebuild ends", func() bool { return m.state().Joining == nil && len(m.state().Dropped) == 0 })
			m.request(write, 3)
			a.compared = 0
			m.heal()
			m.expect(a.compared == 2, "%d regions were read, want the unreadable and the written one", a.compared)
		})
	}
}

func TestAFullJoiningReplicaCostsNoMember(t *testing.T) {
	for parity := range 2 {
		scenario(t, 3, 1, func(m *model, a, _ *replica) {
			c := m.replicas["c"]
			m.without(c, write, 0, 3)
			m.plugin.kernel.devices = append(m.plugin.kernel.devices, make([]*device, parity)...) // decides whether a mirror's first event counts
			m.until("the copy begins", func() bool { return a.compared > 0 })
			c.ailment = full
			m.request(write, 1)
			m.until("the write ends", m.idle)
			m.expect(len(m.current()) == 2, "%d replicas are current", len(m.current()))
		})
	}
}

// Writes need two replicas, and the only current one has been full.
func TestARebuildFromAReplicaThatHasFailedAWrite(t *testing.T) {
	scenario(t, 2, 2, func(m *model, a, b *replica) {
		a.ailment, b.ailment = full, full
		m.request(write, 1)
		m.until("one is given up", func() bool { return len(m.current()) == 1 })
		m.heal()
	})
}

// Writes need two replicas. One has taken a write and lost it, and the other takes it only much later.
func TestARebuildWaitsForAWriteThatOnlyItsSourceStillGets(t *testing.T) {
	scenario(t, 2, 2, func(m *model, a, b *replica) {
		a.lagging = true
		m.request(write, 2)
		b.data, b.cache = b.durable, m.next()
		m.until("the rebuild begins", func() bool { return m.state().Joining != nil })
		m.pass(10 * time.Second)
		m.heal()
	})
}

// After a failed flush the kernel forgets that the joining leg must not be read, so the gate must stay closed.
func TestTheSourceFailsAFlushAtAnyMomentOfARebuild(t *testing.T) {
	for moment := range time.Duration(30) {
		scenario(t, 2, 1, func(m *model, a, b *replica) {
			m.without(b, write, 0, 3)
			m.until("it is a leg", func() bool { return m.state().Joined() })
			m.pass(moment * effectTime)
			a.ailment = badFlush
			m.request(flush, 0)
			for range 10 {
				m.request(read, 3)
				m.pass(effectTime)
			}
			m.heal()
		})
	}
}

func TestThePluginIsKilledAtAnyMomentOfARebuild(t *testing.T) {
	for moment := range time.Duration(30) {
		scenario(t, 2, 1, func(m *model, _, b *replica) {
			m.without(b, write, 0)
			m.until("it is a leg", func() bool { return m.state().Joined() })
			m.pass(moment * effectTime)
			m.plugin.kill()
			m.start(m.plugin.kernel)
			m.apiDown = true
			m.request(write, 0)
			m.until("the write ends", m.idle)
			m.heal()
		})
	}
}

func TestReadsReturnToTheReplicaOfThePodsNode(t *testing.T) {
	scenario(t, 2, 1, func(m *model, other, local *replica) {
		m.object.Status.Replica(local.name).Node = "node"
		m.without(local, write, 0)
		m.heal()
		m.pass(time.Second)
		other.cut = true
		m.request(read, 0)
		m.expect(m.idle(), "the read has gone to the other node")
	})
}
