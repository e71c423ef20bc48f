package mirror

import (
	"bytes"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func scanningNode(t *testing.T, bytesPerSecond int64, empty ...v1alpha1.ByteRange) *volume {
	m, err := New(Options{Dir: t.TempDir(), Rate: bytesPerSecond, Objects: answers{holes: map[string][]v1alpha1.ByteRange{"": empty}}})
	if err != nil {
		t.Fatal(err)
	}
	return &volume{Mirrors: m}
}

// scanAll runs so many scans of 100 chunks, each of which takes 10 ms. It returns the most chunks in flight.
func scanAll(t *testing.T, v *volume, scans int, s scan) (most int) {
	var mu sync.Mutex
	inFlight := 0
	add := func(n int) {
		mu.Lock()
		defer mu.Unlock()
		inFlight += n
		most = max(most, inFlight)
	}
	s.legs, s.size, s.visit = []Leg{{}}, 100*chunkSize, func(int64, []byte, []byte) error {
		add(1)
		<-time.After(10 * time.Millisecond)
		add(-1)
		return nil
	}
	if err := together(slices.Repeat([]func() error{func() error { return v.scan(t.Context(), &job{}, s) }}, scans)...); err != nil {
		t.Fatal(err)
	}
	return most
}

func TestJobsShareTheirMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := scanningNode(t, 0)
		if most := scanAll(t, v, 1, scan{buffers: v.rebuilding}); most != parallel {
			t.Errorf("one rebuild has %d chunks in flight", most)
		}
		if most := scanAll(t, v, 40, scan{buffers: v.verifying}); most != verifyChunks {
			t.Errorf("40 verifications have %d chunks in flight", most)
		}
		for range 4 { // these hang
			_, _ = v.rebuilding.take(t.Context(), parallel)
		}
		scanAll(t, v, 1, scan{buffers: v.rebuilding})
	})
}

func TestJobsShareTheRateUnlessPodsWait(t *testing.T) {
	for urgent, want := range map[bool]time.Duration{false: 20 * time.Second, true: 0} {
		synctest.Test(t, func(t *testing.T) {
			v, began := scanningNode(t, 10<<20), time.Now()
			if scanAll(t, v, 2, scan{buffers: v.rebuilding, urgent: urgent}); (time.Since(began) - want).Abs() > time.Second {
				t.Errorf("urgent %t: 200 MiB at 10 MiB/s took %s", urgent, time.Since(began))
			}
		})
	}
}

func TestTheEstimateLeavesOutWhatIsSkipped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v, j := scanningNode(t, 10<<20, v1alpha1.ByteRange{Offset: 1 << 30, Length: 97 << 30}), &job{}
		estimated := make(chan *metav1.Time)
		time.AfterFunc(time.Minute, func() {
			first := j.workload.Load().estimate(nil, time.Now())
			if <-time.After(time.Minute); j.workload.Load().estimate(first, time.Now()) != first {
				t.Error("a steady rebuild records a new estimate")
			}
			estimated <- first
		})
		err := v.scan(t.Context(), j, scan{legs: []Leg{{}}, size: 100 << 30, buffers: v.rebuilding, visit: func(int64, []byte, []byte) error { return nil }})
		if off := time.Until((<-estimated).Time); err != nil || off.Abs() > 10*time.Second {
			t.Errorf("the estimate is off by %s: %v", off, err)
		}
	})
}

// memory is a Disk that counts its bytes.
type memory struct {
	Disk
	data          []byte
	read, written int
}

func (m *memory) ReadAt(p []byte, at int64) (int, error) {
	m.read += len(p)
	return copy(p, m.data[at:]), nil
}

func (m *memory) WriteAt(p []byte, at int64) (int, error) {
	m.written += len(p)
	return copy(m.data[at:], p), nil
}

func (m *memory) Discard(at, length int64) error {
	clear(m.data[at:][:length])
	return nil
}

func TestANewReplicaIsReadOnlyWhereTheMembersHaveZeros(t *testing.T) {
	const size = 10 * chunkSize
	source, target := &memory{data: bytes.Repeat([]byte{1}, size)}, &memory{data: make([]byte, size)}
	clear(source.data[5*chunkSize:][:pieceSize])
	target.data[3*chunkSize], target.data[5*chunkSize] = 2, 2 // it is not as empty as it seems
	c := &copier{
		volume: scanningNode(t, 0), s: &state{Size: size, Joining: &joining{}}, sources: []Disk{source}, target: target, block: blockSize,
		unreadable: map[int64][]v1alpha1.ByteRange{},
	}
	if err := c.each(t.Context(), chunksOf([]v1alpha1.ByteRange{{Length: size}}), c.copyChunk); err != nil || !bytes.Equal(source.data, target.data) {
		t.Fatalf("the replicas differ: %v", err)
	}
	if target.read != 3*chunkSize || target.written != size-pieceSize || len(c.written) != 10 {
		t.Errorf("%d bytes were read and %d written, and %d chunks are to be settled", target.read, target.written, len(c.written))
	}
}
