package amplification

import (
	"strconv"
	"strings"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// These scripts print the file stat of some block devices.
const (
	ofConnections = `cat /sys/block/nvme*c*n*/stat`
	ofDrives      = `for d in /sys/block/nvme*; do ! grep -qsx pcie $d/device/transport || cat $d/stat; done`
	ofPools       = `for d in /sys/block/loop*; do ! grep -qs '[.]pool' $d/loop/backing_file || cat $d/stat; done`
)

// A thin pool and ZFS put some writes off. These scripts have them written.
const (
	commitThinPools = `for pool in $(dmsetup table --target thin-pool | grep -o '^[^ ]*:' | tr -d :); do dmsetup status $pool >/dev/null; done; `
	commitPools     = `[ ! -e /dev/zfs ] || zpool sync; `
)

// counts are the sums of some block devices.
type counts struct{ reads, readKiB, writes, writtenKiB, flushes int }

func (c counts) less(o counts) counts {
	return counts{c.reads - o.reads, c.readKiB - o.readKiB, c.writes - o.writes, c.writtenKiB - o.writtenKiB, c.flushes - o.flushes}
}

// add counts the devices whose file stat a script has printed.
func (c *counts) add(w *world.World, text string) {
	const reads, readSectors, writes, writtenSectors, flushes = 0, 2, 4, 6, 15
	for line := range strings.Lines(text) {
		field := func(i int) int {
			n, err := strconv.Atoi(strings.Fields(line)[i])
			w.Must(err)
			return n
		}
		c.reads += field(reads)
		c.readKiB += field(readSectors) / 2
		c.writes += field(writes) - field(flushes) // the kernel counts a flush as a write too
		c.writtenKiB += field(writtenSectors) / 2
		c.flushes += field(flushes)
	}
}

// counters are the counts of the pod's node, and of all storage nodes.
type counters struct{ fabric, drives counts }

func sample(w *world.World, b suite.Backend) (c counters) {
	c.fabric.add(w, w.On(world.NodeA, ofConnections))
	script := commitThinPools + ofDrives
	if b.OnPool {
		script = commitPools + ofPools
	}
	for _, node := range storageNodes(w) {
		c.drives.add(w, w.On(node, script))
	}
	return c
}

func storageNodes(w *world.World) (names []string) {
	for _, node := range w.Lab.Nodes() {
		if node.Role == layout.Storage {
			names = append(names, node.Name)
		}
	}
	return names
}
