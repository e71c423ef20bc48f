package mirror

import (
	"context"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// await lets time pass until a call of the plugin has returned.
func (m *model) await(what string, call func(context.Context) error) {
	result := make(chan error, 1)
	go func() { result <- call(m.t.Context()) }()
	m.until(what, func() bool { return len(result) > 0 })
	if m.violation == nil {
		m.must(<-result)
	}
}

func TestAReplicaThatMissedAnOrderlyStartGetsOnlyWhatWasWrittenSince(t *testing.T) {
	for name, c := range map[string]struct {
		minCurrent int32
		// unfenced: the manager has made it stale before the start.
		unfenced bool
		// want counts the first chunk too if pods write, since the test of a new leg's speed rewrites it.
		want int
	}{
		"it is not reached":    {1, false, 2},
		"it was not fenced":    {1, true, 2},
		"the pod waits for it": {2, true, 0},
	} {
		t.Run(name, func(t *testing.T) {
			scenario(t, 2, c.minCurrent, func(m *model, a, b *replica) {
				m.until("the pod has written", m.idle)
				mirrors := m.plugin.mirrors
				m.await("the volume is closed", func(ctx context.Context) error { return mirrors.Close(ctx, volumeHandle) })
				m.plugin.kill()
				b.data, b.cache, b.cut = b.durable, m.next(), true
				if r := m.object.Status.Replica("b"); c.unfenced {
					r.Set(v1alpha1.ReplicaStale, "", time.Now())
					r.Intact = true
				}
				m.takeOver()
				m.until("it is open", func() bool {
					return m.state().Open() && (c.minCurrent > 1 || m.plugin.top() != nil && m.plugin.top().counts != nil)
				})
				m.expect(!m.object.Status.Replica("b").Intact, "b is still recorded as intact")
				m.request(write, 2)
				b.compared = 0
				m.heal()
				m.expect(a.data == b.data && b.compared == c.want, "the replicas have %v and %v, and %d chunks were compared", a.data, b.data, b.compared)
			})
		})
	}
}

func TestWritesThatNothingWouldReleaseFailAtAShutdown(t *testing.T) {
	for _, lost := range []bool{false, true} {
		scenario(t, 2, 1, func(m *model, _, b *replica) {
			m.until("the pod has written", m.idle)
			m.apiDown, b.cut = true, lost
			m.await("the node is ready to go down", m.plugin.mirrors.FailHeld)
			m.expect((m.plugin.top() == nil) == lost, "with a lost replica (%t), the volume has the device %v", lost, m.plugin.top())
		})
	}
}

func TestWritesThatWaitForAJoiningReplicaFailAtAShutdown(t *testing.T) {
	scenario(t, 2, 1, func(m *model, _, b *replica) {
		m.without(b, write, 0, 3)
		m.until("it is a leg", func() bool { return m.state().Joined() })
		m.apiDown, b.cut = true, true
		m.await("the node is ready to go down", m.plugin.mirrors.FailHeld)
		m.expect(m.plugin.top() == nil, "the volume has the device %v", m.plugin.top())
	})
}
