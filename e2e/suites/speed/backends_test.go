package speed

import (
	"cmp"
	"os"
	"slices"
	"strconv"
	"sync"
	"testing"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	// envVolumes changes how many volumes a node has at its reboot.
	envVolumes, defaultVolumes = "DISTORT_BENCH_VOLUMES", 100
	// mostVolumes fit the partition tables of two drives.
	mostVolumes = 250
)

func TestVolumes(t *testing.T) { compareBackends(t, run.ours, run.byHand, bench.report) }

func TestReboot(t *testing.T) {
	compareBackends(t, run.ourReboot, run.rebootByHand, bench.reportReboot)
}

func compareBackends(t *testing.T, ours, byHand func(run), report func(w bench, results []result, volumes int)) {
	w := open(t)
	volumes, err := strconv.Atoi(cmp.Or(os.Getenv(envVolumes), strconv.Itoa(defaultVolumes)))
	if err != nil || volumes < 4 || volumes > mostVolumes {
		t.Fatalf("VOLUMES=%q: must be a whole number from 4 to %d", os.Getenv(envVolumes), mostVolumes)
	}

	// The shell has nodes of its own, so that both sides can work at the same time.
	shell := bench{w.World, layout.SecondStorage().Name, world.NodeA}
	shell.stopAgent()
	w.Configure("agent.extraArgs=null") // the lab's agent scans more often than the default
	results, file := w.resume(volumes)
	measure := world.Scenario{Name: "steps", Run: func(part *world.World, b suite.Backend) {
		results = append(results, w.in(part.T).compare(shell, b, volumes, ours, byHand))
		w.save(file, results)
	}}
	for _, b := range w.Backends(nil) {
		if !slices.ContainsFunc(results, func(r result) bool { return r.Backend == b.Name }) {
			w.Part(b.Name, func(w *world.World) { w.Play(b, measure) })
		}
	}
	report(w, results, volumes)
	w.Must(w.RunAgent(t.Context(), shell.storage, true))
	w.Finish()
	w.Must(os.Remove(file))
}

// compare takes DISTORT and the shell through their steps.
func (w bench) compare(shell bench, b suite.Backend, volumes int, ours, byHand func(run)) result {
	r := result{b.Name, map[string]cost{}, map[string]cost{}}
	var sides sync.WaitGroup
	start := func(title string, on bench, costs map[string]cost, steps func(run)) {
		sides.Go(func() {
			w.T.Run(title, func(t *testing.T) { steps(run{bench: on.in(t), backend: b, volumes: volumes, costs: costs}) })
		})
	}
	start("DISTORT", w, r.Ours, ours)
	start("by hand", shell, r.ByHand, byHand)
	if sides.Wait(); w.T.Failed() {
		w.T.FailNow()
	}
	return r
}

func (w bench) stopAgent() {
	w.Must(w.RunAgent(w.T.Context(), w.storage, false))
	w.Until("the agent has ended", w.storage, "pgrep -c distort-agent || true", "0")
}

// reboot leaves the storage node without an agent. One that runs sees the shutdown, and flushes thin pools.
func (w bench) reboot() {
	_, err := w.Lab.Shutdown(w.T.Context(), w.storage, callTimeout)
	w.Must(err)
	w.Must(w.RunAgent(w.T.Context(), w.storage, false))
	w.Must(w.Lab.PowerOn(w.T.Context(), w.storage))
	w.Until("the node plugin has started", w.storage, "ss -lx | grep -c csi.sock || true", "1")
}
