package lab

import (
	"time"

	"github.com/prometheus/procfs"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
)

// GuestsCPU returns the processor time that the emulators of storage node and consumers have used.
func (l *Lab) GuestsCPU() (time.Duration, error) {
	state, err := l.State()
	if err != nil {
		return 0, err
	}
	var seconds float64
	for _, node := range layout.Nodes() {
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
