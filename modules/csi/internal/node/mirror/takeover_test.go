package mirror

import (
	"math"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/blockdev"
)

// formerValue is what the pod of a former holder writes.
const formerValue = math.MaxUint64

// formerHolder is a node that was cut off from the API server and has lost the volume. Its pod goes on.
type formerHolder struct {
	*kernel
	mirrors      *Mirrors
	top          blockdev.Number
	acknowledged bool
}

func (f *formerHolder) write(region int) {
	f.acknowledged = f.submit(f.top, request{region: region, value: formerValue}) == done
}

// keepFormer lets the holder's kernel and plugin live on beside the next ones.
func (m *model) keepFormer() {
	view, _ := m.mirrors.Observe(volumeHandle)
	m.former, m.dir = &formerHolder{kernel: m.kernel, mirrors: m.mirrors, top: view.Top.Number}, m.t.TempDir()
	for _, c := range m.connections {
		c.former, c.unfenced = true, m.sabotage == notFenced
	}
}

// takeOver releases the holder as distort-manager does: a replica on which it cannot be fenced becomes stale.
func (m *model) takeOver() {
	for _, r := range m.object.Status.In(v1alpha1.ReplicaCurrent) {
		if m.replicas[r.Name].silent {
			r.Set(v1alpha1.ReplicaStale, "", time.Now())
		}
	}
	// The next pod may find any state since the last flush.
	m.unknown, m.pending = [regions]bool{true, true, true, true}, nil
	m.object.ResourceVersion = m.next()
	m.boot(m.replicas)
}
