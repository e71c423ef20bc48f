package livemigration

import (
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestTenMigrations(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-live-migrations")
	m := startMachine(w)
	before := replicas(w, m.disk)
	var longest time.Duration
	for round := 1; round <= 10; round++ {
		source, target := m.active, m.prepareTarget(w)
		if round == 1 {
			mustShowRelay(w, source.node, target.node)
		}
		m.migrateTo(w, target)
		// The source's log now has all of the handover before this migration.
		pause := source.progress(w).longestPause
		longest = max(longest, pause)
		t.Logf("migration %d: from %s, where the longest pause was %s", round, source.node, pause)

		switch round {
		case 3, 8: // the next target comes as soon as the source's pod is gone
			m.removeIdlePods(w)
		case 5, 6: // it comes as soon as the handover has begun
			m.endIdlePods(w)
			w.Await(m.disk, "is handed over", func(o *v1alpha1.VolumeMirror) bool { return o.Status.Unstaged || !heldBy(o, source.node) })
		default:
			m.removeIdlePods(w)
			awaitOnlyUser(w, m.disk, target.node)
			m.mustBeWell(w)
		}
	}
	longest = max(longest, m.active.progress(w).longestPause)
	t.Logf("Linux %s: the longest pause between two flushed writes of a pod was %s, of which it rests 250ms", w.On(world.NodeA, "uname -r"), longest)
	mustNotHaveRebuilt(w, m.disk, before)
	w.Must(w.Kernels.Check(lab.DeviceError)) // the end of a relay fails requests below the queue
	m.finish(w)
}

// mustShowRelay proves that listRelays would find one that is left.
func mustShowRelay(w *world.World, holder, secondNode string) {
	w.T.Helper()
	for node, want := range map[string]string{holder: "/nvmet/subsystems/", secondNode: "/subsysnqn"} {
		if got := w.On(node, listRelays); !strings.Contains(got, want) {
			w.T.Fatalf("%s shows no relay: %q", node, got)
		}
	}
}
