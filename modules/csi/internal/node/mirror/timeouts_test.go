package mirror

import (
	"slices"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// withTimeouts runs a scenario for a volume whose class has both timeouts. The volume wants one replica, and is at the end
// of a migration: a and b are both Current.
func withTimeouts(t *testing.T, run func(m *model, a, b *replica)) {
	t.Helper()
	err := simulate(t, 2, 1, noSabotage, func(m *model) {
		m.class = initiator.Params{CtrlLossTimeout: new(60), FastIOFailTimeout: new(10)}
		m.object.Spec.Replicas = 1
		m.heal()
		run(m, m.replicas["a"], m.replicas["b"])
	})
	if err != nil {
		t.Error(err)
	}
}

func (m *model) edit(change func(*v1alpha1.VolumeMirror)) {
	o := m.object.DeepCopy()
	change(o)
	m.must(m.write(o))
}

// endMigration lets a replica leave, and erases it.
func (m *model) endMigration(source *replica) {
	m.edit(func(o *v1alpha1.VolumeMirror) { o.Status.Replica(source.name).Leaving = true })
	m.pass(30 * time.Second)
	m.expect(len(m.current()) == 1, "replica %s has not left", source.name)
	m.edit(func(o *v1alpha1.VolumeMirror) {
		o.Status.Replicas = slices.DeleteFunc(o.Status.Replicas, func(r v1alpha1.Replica) bool { return r.Name == source.name })
	})
	delete(m.replicas, source.name)
	m.pass(time.Second)
}

// mustFailRequests demands that every kind of request fails. The model allows that only after an error of the last replica.
func (m *model) mustFailRequests(last *replica) {
	last.errors++
	for region, op := range []operation{write, read, flush} {
		before := m.failed
		m.request(op, region)
		m.pass(5 * time.Second)
		m.expect(m.failed == before+1, "request %d has not failed", op)
	}
}

func (m *model) mustWriteOn() {
	before := m.failed
	m.request(write, 0)
	m.until("the write ends", m.idle)
	m.expect(m.failed == before, "the write has failed")
}

func TestIOFailsWhileFastIOFailHasExpiredAndThenWorksAgain(t *testing.T) {
	withTimeouts(t, func(m *model, a, b *replica) {
		m.endMigration(a)
		b.cut = true
		m.request(write, 3)
		m.mustRest()
		m.expect(!m.idle(), "the write has not waited")

		b.longCut, m.apiDown = true, true
		b.errors++
		m.pass(5 * time.Second)
		m.expect(m.failed == 1, "the write still waits")
		m.mustFailRequests(b)

		m.mend(b)
		m.pass(5 * time.Second)
		m.mustWriteOn()

		b.cut, b.longCut = true, false
		m.request(write, 3)
		m.mustRest()
		m.expect(!m.idle(), "the write has not waited in the next outage")
	})
}

func TestIOGoesOnFailingWhenThePluginIsKilled(t *testing.T) {
	for moment := range time.Duration(12) {
		withTimeouts(t, func(m *model, a, b *replica) {
			m.endMigration(a)
			b.cut, b.longCut = true, true
			m.pass(moment * effectTime)
			m.plugin.kill()
			m.start(m.plugin.kernel)
			m.mustFailRequests(b)
			m.plugin.kill()
			m.mend(b)
			m.start(m.plugin.kernel)
			m.pass(5 * time.Second)
			m.mustWriteOn()
		})
	}
}

func TestAVolumeEndsWhenItsOnlyConnectionIsGivenUp(t *testing.T) {
	withTimeouts(t, func(m *model, a, b *replica) {
		m.endMigration(a)
		b.errors++
		m.apiDown = true
		m.removeDisks(b)
		m.request(write, 0)
		m.pass(5 * time.Second)
		m.expect(m.failed == 1 && m.device() == nil, "%d requests have failed, and the state is %+v", m.failed, m.state())
	})
}

func TestTimeoutsAreSuspended(t *testing.T) {
	for name, prepare := range map[string]func(m *model, a, b *replica){
		"while both ends of a migration are current": func(*model, *replica, *replica) {},
		"while a second replica is wanted": func(m *model, a, _ *replica) {
			m.endMigration(a)
			m.edit(func(o *v1alpha1.VolumeMirror) { o.Spec.Replicas = 2 })
		},
		"while there is a second node": func(m *model, a, _ *replica) {
			m.endMigration(a)
			m.edit(func(o *v1alpha1.VolumeMirror) { o.Status.SecondNode = &v1alpha1.MirrorHolder{NodeID: "other"} })
		},
		"during a copy": func(m *model, a, _ *replica) {
			a.cut = true
			m.awaitOnly(m.replicas["b"])
			m.pass(10 * time.Second)
			m.mend(a)
			m.until("the copy begins", func() bool { return m.state().Joined() })
		},
	} {
		t.Run(name, func(t *testing.T) {
			withTimeouts(t, func(m *model, a, b *replica) {
				prepare(m, a, b)
				b.longCut = true
				m.removeDisks(a, b)
				m.request(write, 0)
				m.pass(30 * time.Second)
				m.expect(!m.idle(), "the write has not waited")
				m.mend(a)
				m.mend(b)
				m.mustWriteOn()
			})
		})
	}
}
