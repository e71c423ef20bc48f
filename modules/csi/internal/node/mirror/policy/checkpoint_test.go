package policy

import (
	"slices"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

func TestOnlyAWorkingSetThatMovesNeedsCheckpoints(t *testing.T) {
	for name, c := range map[string]struct {
		// areas are those of 100 that are written between two looks.
		areas func(look int) (from, to int)
		want  int
	}{
		"idle":               {func(int) (int, int) { return 0, 0 }, 0},
		"a steady tenth":     {func(int) (int, int) { return 0, 10 }, 0},
		"always all":         {func(int) (int, int) { return 0, 100 }, 0},
		"all, then one area": {func(look int) (int, int) { return 0, max(1, 100-100*look) }, 1},
		"a log":              {func(look int) (int, int) { return look, look + 1 }, 4},
	} {
		var atCheckpoint, atSample []uint64
		counts, taken := make([]uint64, 100), 0
		for look := range 20 {
			counts = slices.Clone(counts)
			for area, to := c.areas(look); area < to; area++ {
				counts[area]++
			}
			if CheckpointPays(devmapper.Writes{Area: 1 << 30, Counts: counts}, atCheckpoint, atSample) {
				atCheckpoint = counts
				taken++
			}
			atSample = counts
		}
		if taken != c.want {
			t.Errorf("%s: %d checkpoints, want %d", name, taken, c.want)
		}
	}
}

func TestBusyRangesCoverEachBusyArea(t *testing.T) {
	w := devmapper.Writes{Area: record.ChunkSize}
	for i := range 200 {
		w.Busy = append(w.Busy, i*i)
	}
	busy := BusyRanges(w)
	if len(busy) > v1alpha1.MaxBusyRanges {
		t.Errorf("there are %d ranges", len(busy))
	}
	for _, area := range w.Busy {
		if !contains(busy, ChunkAt(int64(area)*record.ChunkSize, 1<<40)) {
			t.Fatalf("area %d is in no range", area)
		}
	}
}
