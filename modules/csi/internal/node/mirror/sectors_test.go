package mirror

import (
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// withLargeSectors restarts a volume with replica a on a 4Kn drive. The manager has recorded that unless it is older.
func (m *model) withLargeSectors(recorded bool) {
	m.replicas["a"].sectorSize = 4096
	if recorded {
		m.object.Annotations = map[string]string{v1alpha1.BlockSizeAnnotation: "4096"}
	}
	m.plugin.kill()
	m.takeOver()
}

func (m *model) expectLargeSectors(when string) {
	m.pass(5 * time.Second)
	top := m.plugin.top()
	m.expect(top != nil && top.sectorSize == 4096, "%s, the pod has the device %+v", when, top)
}

func TestTheSectorsStayLargeWithoutTheReplicaThatHasThem(t *testing.T) {
	for _, recorded := range []bool{true, false} {
		scenario(t, 3, 1, func(m *model, a, b *replica) {
			m.withLargeSectors(recorded)
			m.heal()
			a.cut = true
			m.request(write, 1)
			m.until("it fails over", m.idle)
			m.expectLargeSectors("with two replicas")
			m.without(b, write, 2)
			m.until("b is rebuilt", func() bool { return len(m.current()) == 2 })
			m.expectLargeSectors("after a rebuild")
			m.heal()
			m.expectLargeSectors("in the end")
		})
	}
}

func TestAVolumeStartsWithItsSectorsWithoutTheReplicaThatHasThem(t *testing.T) {
	for _, minCurrent := range []int32{1, 2} {
		scenario(t, 2, minCurrent, func(m *model, a, _ *replica) {
			a.cut = true
			m.withLargeSectors(true)
			m.until("it is open", func() bool { return m.state().Open() })
			if minCurrent == 1 {
				m.expectLargeSectors("at the start")
			}
			m.heal()
			m.expectLargeSectors("in the end")
		})
	}
}

// Version 0.2.0 has given the gate the sectors of the replica that was left.
func TestAVolumeHealsWhoseSectorsAnEarlierVersionHasChanged(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		m.withLargeSectors(false)
		m.heal()
		a.cut = true
		m.awaitOnly(b)
		m.pass(5 * time.Second)
		m.plugin.kill()
		top := m.plugin.top()
		top.resume(&devmapper.Table{Target: devmapper.Gate, Backing: m.plugin.kernel.named(queueName(m.state().Members[0])).Number, Size: top.Size})
		m.start(m.plugin.kernel)
		m.heal()
		m.expectLargeSectors("in the end")
	})
}

func TestAReplicaWithLargerSectorsThanTheVolumeIsRefused(t *testing.T) {
	scenario(t, 2, 1, func(m *model, _, b *replica) {
		b.sectorSize, b.cut = 4096, true
		m.plugin.kill()
		m.takeOver()
		m.until("it is open", func() bool { return m.plugin.top() != nil })
		b.cut = false
		m.until("the rebuild fails", func() bool {
			return strings.Contains(m.object.Status.Replica("b").Message, "its sectors have 4096 bytes")
		})
		m.expect(m.plugin.top().sectorSize == 512, "the pod has sectors of %d bytes", m.plugin.top().sectorSize)
	})
}
