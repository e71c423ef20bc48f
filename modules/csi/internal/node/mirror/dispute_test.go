package mirror

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"testing"
)

// failWrites makes a replica stale in a way after which all its chunks are compared.
func (m *model) failWrites(r *replica, region int) {
	r.ailment = full
	m.request(write, region)
	m.until("it fails over", m.idle)
}

func TestARebuildKeepsWhatMayBeTheRightData(t *testing.T) {
	for _, written := range []int{1, 2} {
		scenario(t, 2, 1, func(m *model, a, b *replica) {
			m.rot(a, 1, rotten)
			right := b.data[1]
			m.verified()
			m.failWrites(b, written)
			m.heal()
			if got := m.verified(); written == 1 {
				m.expect(a.data == b.data && b.data[1] > right && got.DifferentBytes == 0, "after the pod has written the block: %v and %v", a.data, b.data)
			} else {
				m.expect(b.data[1] == right && a.data[2] == b.data[2] && got.DifferentBytes == blockSize, "the replicas have %v and %v", a.data, b.data)
			}
		})
	}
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
		m.expect(got.DifferentBytes == blockSize && got.Outlier == "", "%+v", got)
	})
}

func TestFingerprintsKeepTheirFormatAndFitTheStatus(t *testing.T) {
	block := versions{versionOf(bytes.Repeat([]byte{7}, blockSize)), versionOf(zeros[:blockSize])}
	if got, want := hex.EncodeToString(appendFingerprints(nil, 2*blockSize, block)), "0000000000002001c9ac7b0624826f84"; got != want {
		t.Errorf("got %s, and stored results have %s", got, want)
	}
	var list []byte
	for i := range int64(maxFingerprints) {
		list = appendFingerprints(list, i*blockSize, block)
	}
	const maxLength = 10924 // of the field in the CRD
	if got := base64.StdEncoding.EncodedLen(len(list)); got != maxLength {
		t.Errorf("a full list has %d characters, want %d", got, maxLength)
	}
}
