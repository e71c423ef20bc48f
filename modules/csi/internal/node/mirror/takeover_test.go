package mirror

import (
	"math"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// formerValue is what the pod of a former holder writes.
const formerValue = math.MaxUint64

func (m *model) writeAsFormer(region int) {
	if top := m.former.top(); top != nil {
		top.submit(&bio{op: write, region: region, value: new(uint64(formerValue)), end: func(result status) {
			if m.checkCurrent(); result == succeeded {
				_ = m.violate("a write of the former holder was acknowledged")
			}
		}})
	}
}

// keepFormer lets the holder's kernel and plugin live on beside the next ones.
func (m *model) keepFormer() {
	if m.former != nil {
		m.former.kill()
	}
	m.former = m.plugin
	for _, c := range m.former.kernel.connections {
		c.former, c.unfenced = true, m.sabotage == notFenced
	}
}

// takeOver gives the volume to the node of the next pod.
func (m *model) takeOver() {
	m.release()
	m.boot(true)
}

// holdWithoutPod gives the volume to a node that only rebuilds and compares its replicas.
func (m *model) holdWithoutPod() {
	m.release()
	m.boot(false)
}

// release ends the holder and its pod. The next pod may find any state since the last flush.
func (m *model) release() {
	m.fence()
	m.pod = pod{flushed: m.flushed, unknown: [regions]bool{true, true, true, true}}
}

// fence ends the holder as distort-manager does: a replica on which it cannot be fenced becomes stale.
func (m *model) fence() {
	for _, r := range m.object.Status.In(v1alpha1.ReplicaCurrent) {
		if m.replicas[r.Name].silent {
			r.Set(v1alpha1.ReplicaStale, "", time.Now())
		}
	}
	m.object.ResourceVersion = m.next()
}
