package lab

import (
	"encoding/binary"
	"fmt"
	"os"
	"slices"

	"github.com/prometheus/procfs"

	"github.com/distort-io/distort/e2e/internal/lab/guest"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
)

// Counts are numbers of instructions.
type Counts struct {
	All uint64
	// Go are those of programs in Go, without their system calls.
	Go uint64
}

// Instructions returns how many these guests have executed, in a lab that was started with prepare.StepCounter.
func (l *Lab) Instructions(names ...string) (sum Counts, err error) {
	for _, name := range names {
		var count Counts
		data, err := os.ReadFile(guest.In(l.guestDir(name), layout.Node{}, guest.Files{}).Instructions)
		if err == nil {
			_, err = binary.Decode(data, binary.NativeEndian, &count)
		}
		if err != nil {
			return Counts{}, fmt.Errorf("read the instructions of guest %s, which only the lab of make bench-data counts: %w", name, err)
		}
		sum.All, sum.Go = sum.All+count.All, sum.Go+count.Go
	}
	return sum, nil
}

// Busy reports whether a guest's emulator computes at this moment, or waits for a processor.
func (l *Lab) Busy() bool { return l.busy(func(string) bool { return true }) }

// AnyBusy is Busy for these guests.
func (l *Lab) AnyBusy(names ...string) bool {
	return l.busy(func(name string) bool { return slices.Contains(names, name) })
}

func (l *Lab) busy(chosen func(guest string) bool) bool {
	state, err := l.State()
	if err != nil {
		return false
	}
	for _, node := range layout.WithStorageNodes(state.StorageNodes) {
		if !chosen(node.Name) {
			continue
		}
		// A guest that is off has no threads.
		threads, _ := procfs.AllThreads(state.Processes[node.Name].PID)
		for _, thread := range threads {
			if stat, err := thread.Stat(); err == nil && stat.State == "R" {
				return true
			}
		}
	}
	return false
}
