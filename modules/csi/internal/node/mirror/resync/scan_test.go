package resync

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// answering returns storage nodes that report these ranges as empty, one list for each replica.
func answering(empty ...[]v1alpha1.ByteRange) Holes {
	return Holes{Wait: time.Second, Ask: func(context.Context) (answers []v1alpha1.Holes, _ error) {
		for _, ranges := range empty {
			answers = append(answers, v1alpha1.Holes{Ranges: ranges})
		}
		return answers, nil
	}}
}

// newScan returns a scan that skips the holes, and does nothing with the other chunks.
func newScan(n *Node, size int64, holes Holes) scan {
	return scan{
		size: size, buffers: n.copying, limiter: n.limiter, meter: &Meter{}, holes: holes,
		visit: func(int64, []byte, []byte) error { return nil },
		maySkip: func(offset int64, answers []v1alpha1.Holes) bool {
			return policy.EmptyInAll(policy.ChunkAt(offset, size), answers)
		},
	}
}

func TestScanSkipsOnlyWhatNoReplicaHas(t *testing.T) {
	type ranges = []v1alpha1.ByteRange
	hole := func(from, to float64) v1alpha1.ByteRange {
		return v1alpha1.ByteRange{Offset: int64(from * record.ChunkSize), Length: int64((to - from) * record.ChunkSize)}
	}
	silent := Holes{Wait: time.Second, Ask: func(ctx context.Context) ([]v1alpha1.Holes, error) {
		<-ctx.Done()
		return nil, ctx.Err()
	}}
	halfAnswered := Holes{Wait: time.Second, Ask: func(context.Context) ([]v1alpha1.Holes, error) {
		return []v1alpha1.Holes{{Ranges: ranges{hole(0, 3)}}}, errors.New("the other attachment has ended")
	}}
	for name, c := range map[string]struct {
		holes  Holes
		chunks int64
		want   []int64
	}{
		"a new replica of 1 TiB": {answering(ranges{hole(1, 700), hole(701, 1<<20)}, ranges{hole(0, 1<<20)}), 1 << 20, []int64{0, 700}},
		"the stale one has more": {answering(ranges{hole(0, 6)}, ranges{hole(0, 2), hole(3, 5)}), 6, []int64{2, 5}},
		"parts of chunks":        {answering(ranges{hole(0.5, 2.25), hole(2.5, 2.75), hole(3, 4.5)}, ranges{hole(0, 5)}), 5, []int64{0, 2, 4}},
		"larger than the volume": {answering(ranges{hole(1, 9)}, ranges{hole(0, 9)}), 3, []int64{0}},
		"one is not thin":        {answering(ranges{hole(0, 3)}, nil), 3, []int64{0, 1, 2}},
		"an agent never answers": {silent, 3, []int64{0, 1, 2}},
		"a question fails":       {halfAnswered, 3, []int64{0, 1, 2}},
	} {
		synctest.Test(t, func(t *testing.T) {
			var mu sync.Mutex
			var got []int64
			s := newScan(NewNode(0), c.chunks*record.ChunkSize, c.holes)
			s.visit = func(offset int64, _, _ []byte) error {
				mu.Lock()
				defer mu.Unlock()
				got = append(got, offset/record.ChunkSize)
				return nil
			}
			err := s.run(t.Context())
			slices.Sort(got)
			if end := s.meter.offset.Load(); err != nil || !slices.Equal(got, c.want) || end != s.size {
				t.Errorf("%s: it read chunks %v up to byte %d (%v), want %v", name, got[:min(len(got), 20)], end, err, c.want)
			}
		})
	}
}

// scanAll runs so many scans of 100 chunks, each of which takes 10 ms. It returns the most chunks in flight.
func scanAll(t *testing.T, n *Node, with *buffers, scans int) (most int) {
	var mu sync.Mutex
	inFlight := 0
	add := func(n int) {
		mu.Lock()
		defer mu.Unlock()
		inFlight += n
		most = max(most, inFlight)
	}
	s := newScan(n, 100*record.ChunkSize, answering(nil))
	s.buffers = with
	s.visit = func(int64, []byte, []byte) error {
		add(1)
		<-time.After(10 * time.Millisecond)
		add(-1)
		return nil
	}
	if err := async.Together(slices.Repeat([]func() error{func() error { return s.run(t.Context()) }}, scans)...); err != nil {
		t.Fatal(err)
	}
	return most
}

func TestJobsShareTheirMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := NewNode(0)
		if most := scanAll(t, n, n.copying, 1); most != maxDepth {
			t.Errorf("one rebuild has %d chunks in flight", most)
		}
		if most := scanAll(t, n, n.comparing, 40); most != compareChunks {
			t.Errorf("40 verifications have %d chunks in flight", most)
		}
		for range 4 { // these jobs hang
			if _, err := n.copying.take(t.Context(), maxDepth); err != nil {
				t.Fatal(err)
			}
		}
		scanAll(t, n, n.copying, 1)
	})
}

func TestTheEstimateLeavesOutWhatIsSkipped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScan(NewNode(10<<20), 100<<30, answering([]v1alpha1.ByteRange{{Offset: 1 << 30, Length: 97 << 30}}))
		estimated := make(chan *metav1.Time)
		time.AfterFunc(time.Minute, func() {
			first := s.meter.Estimate(nil, time.Now())
			<-time.After(time.Minute)
			if s.meter.Estimate(first, time.Now()) != first {
				t.Error("a steady rebuild records a new estimate")
			}
			estimated <- first
		})
		err := s.run(t.Context())
		if off := time.Until((<-estimated).Time); err != nil || off.Abs() > 10*time.Second {
			t.Errorf("the estimate is off by %s: %v", off, err)
		}
	})
}
