package mirror

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
)

// scenario begins with a whole volume that has data in each region.
func scenario(t *testing.T, replicas, minCurrent int32, run func(m *model, a, b *replica)) {
	t.Helper()
	if err := sabotaged(t, replicas, minCurrent, noSabotage, run); err != nil {
		t.Error(err)
	}
}

func sabotaged(t *testing.T, replicas, minCurrent int32, s sabotage, run func(m *model, a, b *replica)) error {
	return simulate(t, replicas, minCurrent, s, func(m *model) {
		m.heal()
		for region := range regions {
			m.request(write, region)
		}
		m.history = nil
		run(m, m.replicas["a"], m.replicas["b"])
	})
}

func (m *model) expect(holds bool, format string, args ...any) {
	if !holds {
		_ = m.violate(format, args...)
	}
}

func (m *model) awaitOnly(r *replica) {
	m.until("the pod goes on with "+r.name, func() bool {
		return m.idle() && slices.Equal(m.current(), []*replica{r}) && len(m.state().Members) == 1
	})
}

func (m *model) did(prefix string) int {
	return len(slices.DeleteFunc(slices.Clone(m.history), func(effect string) bool { return !strings.HasPrefix(effect, prefix) }))
}

func TestOneTableReleasesEveryKindOfRequest(t *testing.T) {
	for _, replicas := range []int32{2, 3} {
		scenario(t, replicas, 1, func(m *model, a, _ *replica) {
			a.cut = true
			for op := range flush + 1 {
				m.request(op, int(op)%regions)
			}
			m.until("the requests end", m.idle)
			m.expect(m.did("load") == 1 && m.did("create") == 0, "it took %d tables and %d devices", m.did("load"), m.did("create"))
			m.heal()
		})
	}
}

func TestThePluginIsKilledAtAnyMoment(t *testing.T) {
	for _, fault := range []ailment{sound, full, badFlush} {
		for moment := range time.Duration(30) {
			scenario(t, 2, 1, func(m *model, a, b *replica) {
				a.cut, a.ailment = fault == sound, fault
				m.request(write, 0)
				m.request(flush, 0)
				b.lagging = true
				m.request(write, 1)
				m.pass(moment * effectTime)
				m.request(readAhead, 2)
				m.plugin.kill()
				m.pass(effectTime)
				m.request(readAhead, 3)
				m.start(m.plugin.kernel)
				b.lagging = false
				m.awaitOnly(b)
			})
		}
	}
}

func TestAReplicaThatLeavesGetsNoRequestOnceItIsStale(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		m.object.Spec.Replicas, m.object.Status.Replica("a").Leaving, m.object.ResourceVersion = 1, true, m.next()
		m.until("it is stale", func() bool { return len(m.current()) == 1 })
		before := a.data
		m.request(write, 0)
		m.awaitOnly(b)
		m.expect(a.data == before, "it has got a write")
	})
}

func TestOnlyAGuestLeavesADegradedVolume(t *testing.T) {
	scenario(t, 2, 1, func(m *model, _, b *replica) {
		m.object.Status.Replica("a").Leaving, m.object.ResourceVersion = true, m.next()
		m.pass(10 * time.Second)
		m.expect(len(m.current()) == 2, "one of its own replicas has left")
		m.object.Status.Replica("a").Guest, m.object.ResourceVersion = true, m.next()
		m.awaitOnly(b)
	})
}

func TestAReplicaDoesNotLeaveWithTheOnlyCopyOfAWrite(t *testing.T) {
	for moment := range time.Duration(16) {
		scenario(t, 2, 1, func(m *model, _, b *replica) {
			m.object.Spec.Replicas, m.object.Status.Replica("a").Leaving, m.object.ResourceVersion = 1, true, m.next()
			m.pass(moment * effectTime / 2)
			b.ailment = badFlush
			m.request(flush, 0)
			m.request(write, 1)
			m.request(write, 1)
			b.ailment = sound
			m.until("one is given up", func() bool { return len(m.current()) == 1 })
		})
	}
}

func TestIOGoesOnIfAReplicaCannotBeRecordedAsLeft(t *testing.T) {
	scenario(t, 2, 1, func(m *model, _, _ *replica) {
		m.object.Spec.Replicas, m.object.Status.Replica("a").Leaving, m.object.ResourceVersion, m.lateAnswer = 1, true, m.next(), true
		m.until("the record fails", func() bool { return m.late != nil })
		m.request(write, 0)
		m.pass(2 * effectTime)
		m.expect(m.idle(), "the write waits for the next repair")
	})
}

func TestWhicheverReturnsFirstGoesOn(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		a.cut, b.cut, b.unnoticed = true, true, true
		m.pass(10 * time.Second)
		a.cut, b.unnoticed = false, false
		m.request(write, 0)
		m.awaitOnly(a)
	})
}

func TestABusyMemberGoesOnWhenAnotherIsLostWithTheJoiningReplica(t *testing.T) {
	scenario(t, 3, 1, func(m *model, a, b *replica) {
		c := m.replicas["c"]
		m.without(c, write, 0, 3)
		m.until("the copy begins", func() bool { return a.compared+b.compared > 0 })
		a.probeDelay = watchPeriod + time.Second/2
		b.cut, c.cut = true, true
		m.request(write, 1)
		m.awaitOnly(a)
	})
}

func TestANodeThatGoesDownKeepsAReplicaThatAnswers(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		a.cut, a.unnoticed = true, true
		m.plugin.mirrors.node.goingDown.Store(true)
		began := time.Now()
		m.awaitOnly(b)
		m.expect(time.Since(began) < m.plugin.mirrors.node.Timeout, "it has taken %s", time.Since(began))
	})
}

// The leg that has failed a flush looks healthy and is behind, and the one with all writes loses its link.
func TestTheLegThatIsBehindIsNeverServed(t *testing.T) {
	for _, s := range []sabotage{noSabotage, flushHidden} {
		for _, firstFails := range []bool{false, true} {
			err := sabotaged(t, 2, 1, s, func(m *model, good, bad *replica) {
				if firstFails {
					good, bad = bad, good
				}
				bad.ailment = badFlush
				m.request(flush, 0)
				m.request(write, 1)
				m.request(write, 1)
				m.expect(m.pending[1] == nil && bad.data != good.data, "the legs have not diverged")
				bad.ailment, good.cut = sound, true
				m.until("one is given up", func() bool { return len(m.current()) == 1 })
				m.heal()
			})
			if (err != nil) != (s == flushHidden) {
				t.Errorf("with sabotage %d: %v", s, err)
			}
		}
	}
}

func TestABadBlockDoesNotStopAFailover(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		a.cut, b.bad[0] = true, true
		m.request(write, 1)
		m.awaitOnly(b)
	})
}

func TestThePodGetsTheErrorOfTheLastReplica(t *testing.T) {
	for _, fault := range []ailment{full, refusing} {
		scenario(t, 2, 1, func(m *model, a, b *replica) {
			a.ailment, b.ailment = fault, fault
			m.request(write, 1)
			m.awaitOnly(a)
			m.heal()
			m.request(write, 1)
			m.expect(m.failed == 1 && m.idle(), "%d requests have failed", m.failed)
		})
	}
}

// inherit makes the top device a mirror, as version 0.1.0 has staged it.
func (m *model) inherit() *device {
	m.plugin.kill()
	top, below := m.plugin.top(), m.plugin.kernel.named(gate.MirrorName(m.state()))
	top.resume(&below.Table)
	top.counts, top.hadCounters, top.Events, below.removing = nil, false, 5, true
	m.start(m.plugin.kernel)
	return top
}

func TestAnInheritedMirrorIsConvertedInPlace(t *testing.T) {
	scenario(t, 2, 1, func(m *model, _, _ *replica) {
		top := m.inherit()
		m.heal()
		m.expect(top.Target == devmapper.Gate && m.did("record") == 0, "the top device is %+v", top.Device)
	})
}

func TestAnInheritedMirrorThatIsStuckFailsOverAndAsksForARestart(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		top := m.inherit()
		top.suspend()
		top.resume(nil)
		top.Interrupted = true
		m.until("it asks", func() bool { return m.object.Status.NeedsRestart })
		a.cut = true
		m.request(write, 0)
		m.awaitOnly(b)
		m.keepFormer()
		m.takeOver()
		m.heal()
		m.expect(m.former.mirrors.node.volumes.stateOf(volumeHandle) == nil, "the old stack is not taken down")
	})
}

// The monitor may look at a volume between Close and Down, and then finds its device ended.
func TestAVolumeThatWasClosedInOrderReportsNoFailure(t *testing.T) {
	for _, closed := range []bool{false, true} {
		scenario(t, 2, 1, func(m *model, _, _ *replica) {
			var err error
			if m.mu.Unlock(); closed {
				err = m.plugin.mirrors.Close(m.t.Context(), volumeHandle)
			}
			err = errors.Join(err, m.plugin.mirrors.ReportFailure(m.t.Context(), volumeHandle, m.plugin.holder, v1alpha1.StageFailure{Message: "it was disconnected"}))
			m.mu.Lock()
			got := m.object.Status.LastStageFailure
			m.expect(err == nil && (got == nil) == closed, "closed is %t, and the failure is %+v, %v", closed, got, err)
		})
	}
}

func TestAQueueThatWaitsForARebuildIsParked(t *testing.T) {
	scenario(t, 2, 2, func(m *model, a, _ *replica) {
		a.cut = true
		m.request(write, 0)
		m.pass(time.Minute)
		m.expect(!m.idle() && !slices.ContainsFunc(m.plugin.kernel.live(), func(d *device) bool { return len(d.held) > 0 }), "the kernel retries the write all the time")
		m.request(readAhead, 1)
		m.heal()
	})
}
