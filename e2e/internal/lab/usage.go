package lab

import (
	"slices"
	"time"

	"github.com/prometheus/procfs"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
)

// GuestsCPU returns the processor time that the emulators of these guests have used, or of all if none is named.
func (l *Lab) GuestsCPU(names ...string) (time.Duration, error) {
	state, err := l.State()
	if err != nil {
		return 0, err
	}
	var seconds float64
	for _, node := range l.Nodes() {
		if len(names) > 0 && !slices.Contains(names, node.Name) {
			continue
		}
		process, err := procfs.NewProc(state.Processes[node.Name].PID)
		if err != nil {
			return 0, err
		}
		stat, err := process.Stat()
		if err != nil {
			return 0, err
		}
		seconds += stat.CPUTime()
	}
	return time.Duration(seconds * float64(time.Second)), nil
}

// Busy reports whether a guest's emulator computes at this moment, or waits for a processor.
func (l *Lab) Busy() bool {
	state, err := l.State()
	if err != nil {
		return false
	}
	for _, node := range layout.WithStorageNodes(state.StorageNodes) {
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
