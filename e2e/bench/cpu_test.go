package bench

import (
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/prometheus/procfs"

	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/measure/programs"
)

const caller = "caller"

// servers are the names of the processes that envtest starts.
var servers = []string{"kube-apiserver", "etcd"}

// cpuTime is by process.
type cpuTime map[string]time.Duration

func (c cpuTime) add(before, after cpuTime) {
	for name := range after {
		c[name] += after[name] - before[name]
	}
}

// cpu is what this process and its children have used so far.
func (b *bench) cpu() cpuTime {
	used := cpuTime{}
	for _, program := range []string{programs.Manager, programs.CSI, programs.Agent} {
		used[program] = b.system.Usage(program).CPU
	}
	all, err := procfs.AllProcs()
	must(b.t, err)
	for _, process := range all {
		stat, err := process.Stat()
		seconds := time.Duration(stat.CPUTime() * float64(time.Second))
		switch {
		case err != nil: // it has ended, and is none of ours
		case stat.PID == os.Getpid():
			used[caller] = seconds
		case stat.PPID == os.Getpid() && slices.Contains(servers, stat.Comm):
			used[stat.Comm] = seconds
		}
	}
	for _, server := range servers {
		if _, found := used[server]; !found {
			b.t.Fatalf("no child of this process is named %s", server)
		}
	}
	return used
}

func (r *result) cpuTable() string {
	processes := slices.Concat(servers, []string{programs.Manager, programs.CSI, programs.Agent, caller})
	rows := [][]string{append([]string{"call"}, processes...)}
	for _, row := range r.Rows[max(0, len(r.Rows)-4):] {
		line, calls := []string{row.Phase}, time.Duration(len(row.Product.Sample))
		for _, process := range processes {
			cell := ms(row.CPU[process] / calls)
			if process == caller || slices.Contains(servers, process) {
				cell += fmt.Sprintf(" (%s)", ms(row.BaselineCPU[process]/calls))
			}
			line = append(line, cell)
		}
		rows = append(rows, line)
	}
	return figures.Table(rows)
}
