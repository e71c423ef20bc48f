package devmapper

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/loop"
)

// The kernel reports success for every flush of a device that has no write cache. Before Linux 6.11, a device loses
// its write cache with the last device in its table. So on those kernels the target Dead gets one path, which leads to
// a dead end. A dead end has the write cache of a scratch device, and fails all I/O because its own path has failed.

const deadEndPrefix = "distort-dead-end-"

// deadEndMark is a feature of the target multipath that does nothing without a hardware handler. It tells a Dead
// table with a dead end from a Gate.
const deadEndMark = "pg_init_retries"

// emptyTablesKeepWriteCache reports whether a device keeps its write cache when it gets a table without devices.
func emptyTablesKeepWriteCache() bool { return isAtLeast(kernelRelease(), 6, 11) }

func deadEndParameters(end blockdev.Number) string {
	return fmt.Sprintf("4 queue_mode bio %s 1 0 1 1 round-robin 0 1 1 %s 1", deadEndMark, end)
}

// loadDead loads the target Dead, with a dead end if one can be created. Otherwise, as on a node without the module
// loop, it loads the table without one, because reads and writes must fail in any case.
func (l *Linux) loadDead(name string, t Table) error {
	d, err := l.read(name)
	if err != nil || d.Target == "" { // a device without a table has had no write that needs a flush
		return l.load(name, t)
	}
	end, held, err := l.deadEndFor(d, t.Size)
	if err != nil {
		if l.Warn != nil {
			l.Warn(fmt.Errorf("flushes of %s will not fail: %w", name, err))
		}
		return l.load(name, t)
	}
	defer held.Close()
	t.deadEnd = end
	return l.load(name, t)
}

// deadEndFor creates a dead end with the sector size of a device. The kernel removes the dead end when the file is
// closed and no table has it.
func (l *Linux) deadEndFor(d Device, size int64) (blockdev.Number, *os.File, error) {
	sectorSize, err := blockdev.SectorSize(l.Sys, d.Number)
	if err != nil {
		return blockdev.Number{}, nil, err
	}

	l.deadEnds.Lock()
	defer l.deadEnds.Unlock()
	end, err := l.createDeadEnd(sectorSize, size)
	var held *os.File
	if err == nil {
		held, err = os.Open(end.Path)
	}
	l.releaseDeadEnds()
	return end.Number, held, err
}

func (l *Linux) createDeadEnd(sectorSize int, size int64) (Device, error) {
	name := deadEndPrefix + rand.Text()
	if err := l.Create(name); err != nil {
		return Device{}, err
	}
	err := loop.Linux{Sys: l.Sys, Dev: l.Dev}.WithScratch(sectorSize, size, func(scratch blockdev.Number) error {
		return l.load(name, Table{Target: Gate, Backing: scratch, Size: size})
	})
	if err != nil {
		return Device{}, err
	}
	end, err := l.read(name)
	if err != nil {
		return Device{}, err
	}
	return end, errors.Join(l.SetQueueing(name, false), l.Hold(end))
}

// releaseDeadEnds has the kernel remove each dead end as soon as nothing uses it. That includes those which a killed
// process has left. One that it misses does no harm, and the next call finds it.
func (l *Linux) releaseDeadEnds() {
	all, _ := l.Names(deadEndPrefix)
	for _, end := range all {
		_ = l.Remove(end.Name)
	}
}
