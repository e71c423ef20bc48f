package bench

import (
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/measure/programs"
)

// The paragraphs of performance.md that have no figures.
const (
	introduction = `This page shows how long DISTORT's control plane takes to create, attach, detach and delete a volume, and how much CPU time
and memory it needs. Storage is simulated here; [the data path](performance-data.md) is measured separately.
`
	method = "`make bench`" + ` runs the manager, the CSI controller and an agent against a real kube-apiserver and etcd (with fsync). Their storage
answers at once. One agent stands for all storage nodes and has all volumes, so a cost that grows with the volumes of one node
grows with all volumes here.

The same run measures two reference implementations:

- **The baseline** only writes a volume's objects to the API server, and waits for them with watches. It takes turns with DISTORT.
- **Polling** makes the same writes, but its caller checks for the result once a second, as many drivers do.

DISTORT's attachments have authentication keys, and theirs have none. Times depend on the machine, so compare the ratios.
[Another page](explanation/cost.md) explains the costs.
`
	aboutCalls = `p50 is the median time of a call, and p99 is the time that 99 percent of the calls do not exceed. "p50 to baseline" is DISTORT's
median divided by the baseline's, so lower is better. "Rate to baseline" compares the calls per second, so higher is better.
DISTORT is faster than polling where its p50 is lower than the last column.
`
	aboutRequests = `The API server counted these requests for DISTORT's objects and for Events, in the run with the most volumes and callers.
"409" counts those among them that ended in a conflict. A figure of 0.00 is a request that fewer than one volume in 200 caused.
`
	aboutCPU = `This is the CPU time of each process for one call, in the run with the most volumes and callers. The baseline's time is in brackets.
All of the baseline's own code runs in the caller's process.
`
	aboutSpans = `These are the medians of the trace spans, with one call at a time. Between two spans, a write goes to the API server and arrives through a watch.
`
	aboutGrowth = `Each figure is the exponent with which a call's time grows with the number of existing volumes: 0 is constant, and 1 is linear.
The baseline shows how much the API server itself slows down as it fills.
Each turn gives one exponent. The table has their median, with the minimum and maximum in brackets.
`
	aboutSizes = `The table shows each program's resident memory after the calls, and the CPU time that it uses in an idle minute. The agent's memory
includes its simulated drives and target. Its restart lasts until it has checked every volume.
`
)

// page returns performance.md, without the sections that other tests add.
func (r *result) page() string {
	blocks := []string{
		"# Performance of the control plane\n", introduction, r.summary(),
		"## Method\n", method, r.originLine(), "![Median times](performance.svg)\n",
		"## Calls\n", aboutCalls, r.callsTable(),
		"## Requests of each call\n", aboutRequests, r.requestsTable(),
		"## CPU of each call\n", aboutCPU, r.cpuTable(),
		"## Where the time goes\n", aboutSpans, r.spansTable(),
		"## Growth\n", aboutGrowth, r.growthTable(),
		"## Memory, idleness, restart\n", aboutSizes, r.sizesTable(), r.Crowd.paragraph(),
	}
	return strings.Join(blocks, "\n")
}

func (r *result) originLine() string {
	return fmt.Sprintf("%s The programs were built with %s for %s/%s.\n", r.Origin, runtime.Version(), runtime.GOOS, runtime.GOARCH)
}

// summary has each call with one caller and with the most callers, beside the most volumes.
func (r *result) summary() string {
	last := r.Rows[len(r.Rows)-1]
	rows := [][]string{{"call", "median, one caller", "times the baseline", fmt.Sprintf("calls/s, %d callers", last.Callers)}}
	for _, phase := range []string{create, publish, unpublish, remove} {
		one := r.find(phase, last.Volumes, 1)
		if one == nil {
			continue
		}
		many := r.find(phase, last.Volumes, last.Callers)
		rows = append(rows, []string{phase, ms(one.Product.Quantile(.5)), times(one.toBaseline()), fmt.Sprintf("%.0f", many.Product.rate())})
	}
	return fmt.Sprintf("These figures are for a cluster that has %d volumes already.\n\n%s", last.Volumes, figures.Table(rows))
}

func (r *result) callsTable() string {
	rows := [][]string{{"call", "existing volumes", "callers", "p50", "p99", "calls/s", "p99 of baseline", "p50 to baseline", "rate to baseline", "p50 of polling"}}
	for _, row := range r.Rows {
		rate := row.Product.rate()
		rows = append(rows, []string{
			row.Phase, fmt.Sprint(row.Volumes), fmt.Sprint(row.Callers),
			ms(row.Product.Quantile(.5)), ms(row.Product.Quantile(.99)), fmt.Sprintf("%.0f", rate),
			ms(row.Baseline.Quantile(.99)), times(row.toBaseline()), fmt.Sprintf("%.0f %%", 100*rate/row.Baseline.rate()),
			ms(row.Polling.Quantile(.5)),
		})
	}
	return figures.Table(rows)
}

// requestsTable has the requests of each phase for one volume.
func (r *result) requestsTable() string {
	rows := [][]string{{"call", "requests for one volume"}}
	last := r.Rows[max(0, len(r.Rows)-4):]
	for _, row := range last {
		var said []string
		for _, what := range slices.Sorted(maps.Keys(row.Requests)) {
			said = append(said, fmt.Sprintf("%.2f %s", row.Requests[what]/float64(len(row.Product.Sample)), what))
		}
		rows = append(rows, []string{row.Phase, strings.Join(said, ", ")})
	}
	return figures.Table(rows)
}

func (r *result) sizesTable() string {
	rows := [][]string{{"volumes", "manager memory", "CSI memory", "agent memory", "manager CPU", "CSI CPU", "agent CPU", "writes when idle", "restart of the agent"}}
	for _, s := range r.Sizes {
		var memory, cpu []string
		for _, program := range []string{programs.Manager, programs.CSI, programs.Agent} {
			memory = append(memory, mib(s.Memory[program]))
			cpu = append(cpu, fmt.Sprintf("%.2f s", s.Idle.perMinute(program)))
		}
		writes := fmt.Sprintf("%.0f in %s", s.Idle.Requests.writes(), s.Idle.For.Round(time.Second))
		rows = append(rows, slices.Concat([]string{fmt.Sprint(s.Volumes)}, memory, cpu, []string{writes, s.Restart.String()}))
	}
	return figures.Table(rows)
}

func TestPageSaysWhatWasMeasured(t *testing.T) {
	sample := func(d time.Duration) measured {
		return measured{figures.Sample{d, d}, 2 * d, []figures.Sample{{d}, {time.Second}}}
	}
	r := &result{Origin: figures.Origin{Processor: "a machine"}, Crowd: crowd{Others: 7, Alone: 2 << 20, Beside: 3 << 20}}
	for _, volumes := range []int{100, 10000} {
		for _, phase := range []string{create, publish, unpublish, remove} {
			r.Rows = append(r.Rows, &row{
				Volumes: volumes, Callers: 1, Phase: phase, Product: sample(time.Duration(volumes) * time.Millisecond),
				Baseline: sample(80 * time.Millisecond), Polling: sample(3 * time.Second), Requests: requests{"POST nvmepartitions": 2},
				CPU: cpuTime{"etcd": 6 * time.Millisecond}, BaselineCPU: cpuTime{"etcd": 4 * time.Millisecond},
			})
		}
		r.Sizes = append(r.Sizes, size{
			volumes, map[string]int64{programs.Manager: 91 << 20},
			idleness{time.Minute, map[string]time.Duration{programs.Manager: 50 * time.Millisecond}, requests{"LIST nvmedevices": 1}},
			restart{2 * time.Second, requests{"PATCH nvmedevices/status": 1}},
		})
	}
	page := r.page()
	for _, text := range []string{
		"a machine", "1.00 POST nvmepartitions", "+1.00 (+0.00, +1.00)", "0 in 1m0s", "2.0 s, 1 writes",
		"1.25 ×", "125.00 ×", "| 91 MiB ", "| 0.05 s ", "3.0 ms (2.0 ms)", "| 3000.0 ms ", "takes 2 MiB alone, and 3 MiB after 7 volumes",
	} {
		if !strings.Contains(page, text) {
			t.Errorf("the page does not say %q:\n%s", text, page)
		}
	}
	if svg := r.plot(); !strings.Contains(svg, "create, 1 at a time") {
		t.Error(svg)
	}
}
