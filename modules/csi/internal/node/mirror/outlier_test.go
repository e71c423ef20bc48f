package mirror

import (
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
)

// failWrites makes a replica stale in a way after which all its chunks are compared.
func (m *model) failWrites(r *replica, region int) {
	r.ailment = full
	m.request(write, region)
	m.until("it fails over", m.idle)
}

func TestARebuildPrefersTheReplicasThatAgree(t *testing.T) {
	scenario(t, 3, 1, func(m *model, a, b *replica) {
		m.rot(a, 1, rotten)
		m.verified()
		m.failWrites(b, 2)
		b.data[1] = 0
		m.heal()
		m.expect(b.data == m.replicas["c"].data, "the rebuilt replica has %v", b.data)
		m.failWrites(a, 2)
		m.heal()
		m.expect(a.data == b.data, "the outlier has %v after its rebuild", a.data)
	})
}

func TestACopyOfOneSideNamesNoOutlier(t *testing.T) {
	scenario(t, 3, 1, func(m *model, a, _ *replica) {
		m.rot(a, 1, rotten)
		m.rot(m.replicas["c"], 1, rotten+1)
		m.verified()
		m.rot(m.replicas["c"], 1, rotten)
		got := m.verified()
		m.expect(got.DifferentBytes == disk.BlockSize && got.Outlier == "", "%+v", got)
	})
}
