package speed

import (
	"cmp"
	"os"
	"slices"
	"strconv"
	"testing"

	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// side does the steps that are compared: DISTORT does, or a shell. It begins with one volume, and each step is for the
// latest volumes.
type side interface {
	create(n int, bytes int64)
	// clone makes copies of the first volume.
	clone(n int)
	// fill creates small volumes in the quickest way, which is not measured.
	fill(n int)
	remove(n int)
	// use attaches and mounts a volume. useRaw creates one and connects it. release detaches either.
	use()
	useRaw()
	release()
	// restart returns the instructions for serving all volumes to a host again, on a node that serves none.
	restart() float64
	// clear removes all volumes.
	clear()
}

// The steps. Those of a burst have no number in their names, since few volumes make smaller bursts.
const (
	created, used, released, deleted = "create and export", "attach, format and mount", "unmount and detach", "delete"
	creations, clones, deletions     = "creations", "clones", "deletions"
	crowded, restarted               = "create beside many", "serve all again"
)

const (
	smallBytes, largeBytes = 4 << 20, 1 << 30
	// envVolumes changes how many volumes a node has at the end.
	envVolumes, defaultVolumes = "DISTORT_BENCH_VOLUMES", 100
	largestBurst               = 30
)

// run is the measurement of one side on one backend.
type run struct {
	bench
	side
	costs map[string]cost
}

func (r run) note(step string, turns ...float64) {
	r.costs[step] = append(r.costs[step], turns...)
	r.T.Logf("%s: %.4g", step, turns)
}

func (r run) measure(step string, guests []string, do func()) { r.note(step, r.count(guests, do)) }

func (r run) lives() {
	for range turns {
		r.measure(created, onStorage, func() { r.create(1, largeBytes) })
		r.measure(used, onBoth, r.use)
		r.measure(released, onBoth, r.release)
		r.measure(deleted, onStorage, func() { r.remove(1) })
	}
}

// all takes the side through all steps, with so many bursts of creations and deletions.
func (r run) all(b suite.Backend, volumes, bursts int) {
	r.lives()

	burst, missing := min(largestBurst, volumes-1), volumes-1
	for range bursts {
		r.measure(creations, onStorage, func() { r.create(burst, smallBytes) })
		r.measure(deletions, onStorage, func() { r.remove(burst) })
	}
	if b.Snapshots {
		r.measure(clones, onStorage, func() { r.clone(burst) })
		missing -= burst
	}
	if missing > 0 {
		r.fill(missing)
	}
	for range turns {
		r.measure(crowded, onStorage, func() { r.create(1, largeBytes) })
		r.remove(1)
	}
	r.note(restarted, r.restart())

}

func TestVolumes(t *testing.T) {
	w := open(t)
	volumes, err := strconv.Atoi(cmp.Or(os.Getenv(envVolumes), strconv.Itoa(defaultVolumes)))
	if err != nil || volumes < 4 {
		t.Fatalf("VOLUMES=%q: must be a whole number of 4 or more", os.Getenv(envVolumes))
	}

	w.Configure("agent.extraArgs=null") // the lab's agent scans more often than the default
	results, file := w.resume(volumes)
	measure := world.Scenario{Name: "steps", Run: func(part *world.World, b suite.Backend) {
		results = append(results, bench{part}.compare(b, func(r run) { r.all(b, volumes, 1) }, func(r run) { r.all(b, volumes, 2) }))
		w.save(file, results)
	}}
	for _, b := range w.Backends(nil) {
		if !slices.ContainsFunc(results, func(r result) bool { return r.Backend == b.Name }) {
			w.Part(b.Name, func(w *world.World) { w.Play(b, measure) })
		}
	}
	w.Finish()
	w.report(results, volumes)
	w.Must(os.Remove(file))
}

// compare takes both sides through their steps, and removes their volumes.
func (w bench) compare(b suite.Backend, ours, byHand func(run)) result {
	measure := func(s side, steps func(run)) map[string]cost {
		r := run{w, s, map[string]cost{}}
		steps(r)
		r.clear()
		return r.costs
	}
	// The agent's answers to the kernel's events would count for the shell.
	w.stopAgent()
	baseline := measure(w.newHand(b), byHand)
	w.Must(w.RunAgent(w.T.Context(), storageNode, true))
	return result{b.Name, measure(w.newCaller(b), ours), baseline}
}

func (w bench) stopAgent() {
	w.Must(w.RunAgent(w.T.Context(), storageNode, false))
	w.Until("the agent has ended", storageNode, "pgrep -c distort-agent || true", "0")
}
