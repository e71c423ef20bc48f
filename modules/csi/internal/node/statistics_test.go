package node_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/metrics"
)

func TestAVolumeHasStatisticsWhileItIsStaged(t *testing.T) {
	for _, noQueue := range []bool{false, true} {
		h := newHost(t)
		h.noQueue = noQueue
		want := func(when string, want ...metrics.IO) {
			t.Helper()
			if diff := cmp.Diff(want, h.stacks().Statistics()); diff != "" {
				t.Errorf("%s, noQueue=%t (-want +got):\n%s", when, noQueue, diff)
			}
		}
		h.must(h.stage())
		want("staged", metrics.IO{Volume: "pvc-1"})
		if !noQueue {
			h.must(h.mapper.FailPaths(h.queue().Name, devmapper.Paths))
			want("without a path", metrics.IO{Volume: "pvc-1", Blocked: true})
		}
		h.must(h.unstage())
		want("unstaged")
	}
}
