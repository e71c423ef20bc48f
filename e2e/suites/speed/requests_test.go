package speed

import (
	"fmt"
	"testing"

	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	reads, writes = "read", "write"
	// A job has many short turns, because now and then a guest spins while it waits for its emulator.
	jobTurns, requests = 12, 320
	// topDevice prints the device that a pod would get of the consumer's only volume.
	topDevice = `disk=$(ls /sys/block | grep -x 'nvme[0-9]*n[0-9]*'); top=$(ls /sys/block/$disk/holders); echo /dev/${top:-$disk}`
)

// request returns the cost of one request of dd. That of starting it is measured and taken off, which would not
// work with fio: it calibrates its clock by spinning.
func (w bench) request(operands string) (c cost) {
	run := func(n int) float64 {
		return w.count(onBoth, func() { w.On(consumerNode, fmt.Sprintf("dd bs=4k count=%d %s", n, operands)) })
	}
	var start cost
	for range turns {
		start = append(start, run(1))
	}
	for range jobTurns {
		c = append(c, (run(1+requests)-start.least())/requests)
	}
	return c
}

func (r run) readAndWrite() {
	r.useRaw()
	device := r.On(consumerNode, topDevice)
	write := "if=/run/data oflag=direct conv=nocreat of=" + device
	r.On(consumerNode, "head -c 2M /dev/urandom >/run/data; dd bs=1M "+write) // a thin volume then has its blocks
	r.note(reads, r.request("of=/dev/null iflag=direct if="+device)...)
	r.note(writes, r.request(write)...)
	r.release()
}

func TestReadsAndWrites(t *testing.T) {
	w := open(t)
	var results []result
	world.ForEachBackend(t, name, world.Scenario{Name: "requests", Fits: world.Block, Run: func(part *world.World, b suite.Backend) {
		results = append(results, bench{part}.compare(b, run.readAndWrite, run.readAndWrite))
	}})
	w.publish(`Reads and writes

Thousands of instructions on both nodes for one direct request of 4 KiB to a raw volume, in the best of 12 turns of 320.
DISTORT's side includes [the queue](explanation/outages.md) that holds I/O during an outage. Both zvols have ` + "`sync=always`" + `.

` + table(results, thousand, reads, writes))
}
