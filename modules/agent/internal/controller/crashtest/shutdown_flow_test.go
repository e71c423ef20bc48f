package crashtest_test

import (
	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
)

// shutdownFlow pauses an export for a shutdown that is then cancelled. The next agent must serve it again.
func shutdownFlow() flow {
	goesDown := false
	return flow{
		name: "shutdown-cancelled",
		arrange: func(w *scenario.World) {
			w.Node.Caches = &agenttest.Caches{Dir: w.T.TempDir(), Boot: "first", Sequence: "1", Fixed: true}
			scenario.Attached(w)
		},
		action:    func(*scenario.World) { goesDown = true },
		meanwhile: func(*scenario.World) { goesDown = false },
		run: func(a *scenario.Agent) error {
			if err := a.Settle(); err != nil || !goesDown {
				return err
			}
			volumes, err := a.Exporter.ListVolatile(a.World.T.Context())
			if err != nil {
				return err
			}
			return a.Exporter.FlushForShutdown(a.World.T.Context(), volumes)
		},
		check: func(w *scenario.World) []string {
			if states := w.States(); len(states) != 1 || states[0].Namespaces[0].Inaccessible || len(states[0].Ports) == 0 {
				return []string{"the export is still paused, or on no port"}
			}
			return nil
		},
	}
}
