// Package amplification counts what one request of a pod becomes on the fabric and at the drives, and writes that
// section of docs/performance-data.md (make bench-amplification).
package amplification

import (
	"fmt"
	"os"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// job is one run of fio, which makes a fixed number of requests.
type job struct {
	title    string
	requests int
	options  string
}

// The jobs run in this order. Each request of the first two begins a block of 64 KiB that was never written.
var jobs = []job{
	{"first write of 4 KiB", 256, "--rw=write:60k --offset=16m"},
	{"the same with fdatasync", 256, "--rw=write:60k --offset=32m --fdatasync=1"},
	{"first write of 1 MiB", 16, "--rw=write --bs=1m"},
	{"write 4 KiB", 512, "--rw=randwrite"},
	{"write 8 KiB and fdatasync", 256, "--rw=randwrite --bs=8k --fdatasync=1"},
	{"write 1 MiB", 16, "--rw=write --bs=1m"},
	{"read 1 MiB", 16, "--rw=read --bs=1m"},
}

func (j job) run(w *world.World, v *world.Volume) {
	w.In(v.Name, fmt.Sprintf("fio --name=job --thread --direct=1 --ioengine=psync --bs=4k --size=16m --disk_util=0 --eta=never --max-jobs=8 "+
		"--clocksource=clock_gettime --fadvise_hint=0 --filename=%s --number_ios=%d %s", flow.DevicePath, j.requests, j.options))
}

func signalAgents(w *world.World, signal string) {
	for _, node := range storageNodes(w) {
		w.On(node, "pkill -"+signal+" -x distort-agent")
	}
}

// measure returns a row for each job on a new volume.
func measure(w *world.World, title string, b suite.Backend, replicas string) (rows [][]string) {
	class := b.Class("tcp", "")
	class["replicas"], class["keep-alive-tmo"] = replicas, "15"
	v := w.Bound(w.Request(flow.Claim{Name: b.Name + "-" + replicas, Size: "64Mi", Block: true}, class))
	w.Start(world.NodeA, v)
	signalAgents(w, "STOP") // their scans read the drives
	before := sample(w, b)
	for _, j := range jobs {
		j.run(w, v)
		after := sample(w, b)
		each := func(count int) string { return fmt.Sprintf("%.1f", float64(count)/float64(j.requests)) }
		fabric, drives := after.fabric.less(before.fabric), after.drives.less(before.drives)
		rows = append(rows, []string{
			title, j.title, each(fabric.reads + fabric.writes), each(fabric.flushes), each(drives.readKiB), each(drives.writtenKiB), each(drives.flushes),
		})
		title, before = "", after
	}
	signalAgents(w, "CONT")
	w.Remove(v)
	return rows
}

func TestAmplification(t *testing.T) {
	if os.Getenv("DISTORT_MEASURE") == "" {
		t.Skip("`make bench-amplification` measures")
	}
	w := world.OpenForReplicas(t, "e2e-amplification")
	rows := [][]string{{"backend", "request", "commands sent", "flushes sent", "KiB read", "KiB written", "flushes at the drives"}}
	for _, b := range w.Backends(world.Block) {
		w.Provide(b)
		rows = append(rows, measure(w, b.Name, b, "1")...)
		if b.Is(suite.Partition) {
			rows = append(rows, measure(w, "two partitions", b, "2")...)
		}
	}
	w.Finish()

	text := `What one request causes

Counts for one direct request of a pod to a raw volume on another node; **lower is better**. Commands and flushes are sent by the pod's node.
The other columns are those of all drives, or of the pool's disk, where the cache of ZFS hides reads. A write of zeros counts as a write.
The agents are stopped meanwhile, because their periodic scans read the drives too.

` + figures.Table(rows)
	w.Publish(text)
}
