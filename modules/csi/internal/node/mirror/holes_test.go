package mirror

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// answers are storage nodes, by the name of their replica. One that is not listed has an older agent.
type answers struct {
	Objects
	holes map[string][]v1alpha1.ByteRange
}

func (a answers) Holes(ctx context.Context, leg Leg, _ string) (v1alpha1.Holes, error) {
	if ranges, found := a.holes[leg.Name]; found {
		return v1alpha1.Holes{Ranges: ranges}, nil
	}
	<-ctx.Done()
	return v1alpha1.Holes{}, ctx.Err()
}

func TestScanSkipsOnlyWhatNoReplicaHas(t *testing.T) {
	type byReplica = map[string][]v1alpha1.ByteRange
	hole := func(from, to float64) v1alpha1.ByteRange {
		return v1alpha1.ByteRange{Offset: int64(from * chunkSize), Length: int64((to - from) * chunkSize)}
	}
	for name, c := range map[string]struct {
		holes  byReplica
		chunks int64
		want   []int64
	}{
		"a new replica of 1 TiB":  {byReplica{"a": {hole(1, 700), hole(701, 1<<20)}, "b": {hole(0, 1<<20)}}, 1 << 20, []int64{0, 700}},
		"the stale one has more":  {byReplica{"a": {hole(0, 6)}, "b": {hole(0, 2), hole(3, 5)}}, 6, []int64{2, 5}},
		"parts of chunks":         {byReplica{"a": {hole(0.5, 2.25), hole(2.5, 2.75), hole(3, 4.5)}, "b": {hole(0, 5)}}, 5, []int64{0, 2, 4}},
		"larger than the volume":  {byReplica{"a": {hole(1, 9)}, "b": {hole(0, 9)}}, 3, []int64{0}},
		"one is not thin":         {byReplica{"a": {hole(0, 3)}, "b": nil}, 3, []int64{0, 1, 2}},
		"one agent never answers": {byReplica{"a": {hole(0, 3)}}, 3, []int64{0, 1, 2}},
	} {
		synctest.Test(t, func(t *testing.T) {
			var mu sync.Mutex
			var got []int64
			v, j := &volume{Mirrors: &Mirrors{Options: Options{Objects: answers{holes: c.holes}}, limiter: newLimiter(0)}}, &job{}
			err := v.scan(t.Context(), j, scan{legs: []Leg{{Name: "a"}, {Name: "b"}}, size: c.chunks * chunkSize, buffers: newBuffers(parallel), visit: func(offset int64, _, _ []byte) error {
				mu.Lock()
				defer mu.Unlock()
				got = append(got, offset/chunkSize)
				return nil
			}})
			if slices.Sort(got); err != nil || !slices.Equal(got, c.want) || j.offset.Load() != c.chunks*chunkSize {
				t.Errorf("%s: it read chunks %v up to byte %d (%v), want %v", name, got[:min(len(got), 20)], j.offset.Load(), err, c.want)
			}
		})
	}
}
