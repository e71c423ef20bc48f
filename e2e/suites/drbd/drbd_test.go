// Package drbd measures a volume with two replicas beside the kernel's DRBD, and writes that section of
// docs/performance-data.md (make bench-drbd). It measures time, so its lab counts no instructions.
package drbd

import (
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	primary, secondary = "storage-2", "storage-3"
	size               = "96Mi"
	turns              = 4
)

// speeds are those of one job, with one value of each side for each turn.
type speeds struct{ ours, drbd []float64 }

// inTurns runs a job on both devices, which take turns in going first.
func inTurns(ours, drbd string, run func(device string) float64) (s speeds) {
	for turn := range turns {
		if turn%2 == 0 {
			s.ours = append(s.ours, run(ours))
		}
		s.drbd = append(s.drbd, run(drbd))
		if turn%2 == 1 {
			s.ours = append(s.ours, run(ours))
		}
	}
	return s
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

// String is the ratio of the medians, with the least and the most ratio of one turn.
func (s speeds) String() string {
	var ratios []float64
	for turn := range s.ours {
		ratios = append(ratios, s.ours[turn]/s.drbd[turn])
	}
	return fmt.Sprintf("%.2f (%.2f to %.2f)", median(s.ours)/median(s.drbd), slices.Min(ratios), slices.Max(ratios))
}

// measure returns the speeds of all jobs, and last that of pgbench, for a pod on a node.
func measure(p peer, v *world.Volume, node string, jobs []job) (all []speeds) {
	p.Start(node, v)
	p.Await(v, "has all its replicas", flow.Replicated)
	began := time.Now()
	number := p.In(v.Name, "stat -Lc '0x%t 0x%T' "+flow.DevicePath)
	ours := p.On(node, "set -- "+number+"; echo /dev/$(basename $(readlink /sys/dev/block/$(($1)):$(($2))))")
	p.withDevice(node, func(drbd string) {
		all = append(runFio(p.World, v, jobs, ours, drbd), runPgbench(p.World, node, ours, drbd))
	})
	p.awaitHealthy()
	p.Await(v, "has all its replicas", flow.Replicated)
	for _, r := range v.Mirror.Status.Replicas {
		if r.Since.After(began) {
			p.T.Fatalf("replica %s was rebuilt during the measurement", r.Name)
		}
	}
	p.Stop(v)
	return all
}

func open(t *testing.T) *world.World {
	t.Helper()
	if os.Getenv("DISTORT_MEASURE") == "" {
		t.Skip("`make bench-drbd` measures")
	}
	return world.Open(t, "e2e-drbd")
}

// compare returns the table of the jobs and of pgbench, for both places of the pod.
func compare(w *world.World, jobs []job) string {
	w.Claim(w.DriveOf(primary), w.DriveOf(secondary))
	class := map[string]string{"transport": "tcp", "replicas": "2", "authentication": "off", "keep-alive-tmo": "15"}
	v := w.Bound(w.Request(flow.Claim{Name: "ours", Size: size, Block: true}, class))
	p := startPeer(w)
	beside := measure(p, v, primary, jobs)
	remote := measure(p, v, world.NodeA, jobs)
	p.stop()
	w.Finish(v)

	rows := [][]string{{"job", "pod beside a replica", "pod on another node"}}
	for i, j := range jobs {
		rows = append(rows, []string{j.title, beside[i].String(), remote[i].String()})
	}
	rows = append(rows, []string{"pgbench", beside[len(jobs)].String(), remote[len(jobs)].String()})
	return figures.Table(rows)
}

func processors() string {
	if os.Getenv("DISTORT_CPUS") == "2" {
		return "two processors"
	}
	return "one processor"
}

func TestBesideDRBD(t *testing.T) {
	w := open(t)
	w.Publish(fmt.Sprintf(`Two replicas beside DRBD, with %s

DISTORT's speed over that of DRBD 8.4 with protocol C, so **higher is better** ([method](#the-comparison-with-drbd)).
It is the ratio of the medians of %d turns, with the least and the most of one turn.

%s`, processors(), turns, compare(w, allJobs)))
}

func TestBesideDRBDOnDrivesWithoutACache(t *testing.T) {
	w := open(t)
	for _, node := range []string{primary, secondary} {
		defer w.HideWriteCache(node)()
	}
	w.Publish(`Two replicas beside DRBD, on drives without a write cache, with ` + processors() + `

The jobs that flush, when both drives report no volatile write cache. DISTORT then sends no flushes to a replica.

` + compare(w, []job{flushedWrite}))
}
