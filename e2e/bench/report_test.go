package bench

import (
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/measure/otlp"
	"github.com/distort-io/distort/e2e/internal/measure/programs"
	"github.com/distort-io/distort/e2e/internal/repo"
)

// result is what a run has found.
type result struct {
	Machine string
	Rows    []*row
	Sizes   []size
	Crowd   crowd
	Traces  []otlp.Trace
}

// row is one phase, with so many volumes there and so many callers.
type row struct {
	Volumes, Callers int
	Phase            string

	Product, Baseline, Polling measured
	// Requests of the product for its own kinds.
	Requests requests

	CPU, BaselineCPU cpuTime
}

// size is what so many volumes cost by being there.
type size struct {
	Volumes int
	Memory  map[string]int64 // in bytes, by program
	Idle    idleness
	Restart restart
}

type idleness struct {
	For      time.Duration
	CPU      map[string]time.Duration // by program
	Requests requests
}

// perMinute is the seconds of a processor that a program takes.
func (i idleness) perMinute(program string) float64 {
	return i.CPU[program].Seconds() / i.For.Minutes()
}

type restart struct {
	Took     time.Duration
	Requests requests
}

func (r *row) requests(more requests) {
	if r.Requests == nil {
		r.Requests = requests{}
	}
	for what, n := range more {
		r.Requests[what] += n
	}
}

func (r *row) toBaseline() float64 { return ratio(r.Product.Quantile(.5), r.Baseline.Quantile(.5)) }

func (r *row) String() string {
	return fmt.Sprintf("%d volumes, %d callers, %s: p50 %s p99 %s %.0f/s; baseline p50 %s p99 %s %.0f/s; each second p50 %s; %v",
		r.Volumes, r.Callers, r.Phase, ms(r.Product.Quantile(.5)), ms(r.Product.Quantile(.99)), r.Product.rate(),
		ms(r.Baseline.Quantile(.5)), ms(r.Baseline.Quantile(.99)), r.Baseline.rate(), ms(r.Polling.Quantile(.5)), r.Requests)
}

func ratio(a, b time.Duration) float64 { return float64(a) / float64(b) }

func ms(d time.Duration) string { return fmt.Sprintf("%.1f ms", float64(d)/float64(time.Millisecond)) }

func times(f float64) string { return fmt.Sprintf("%.2f ×", f) }

// machine says on what was measured.
func machine(t *testing.T) string {
	t.Helper()
	model := "unknown processor"
	text, err := os.ReadFile("/proc/cpuinfo")
	must(t, err)
	for line := range strings.Lines(string(text)) {
		if name, value, found := strings.Cut(line, ":"); found && strings.TrimSpace(name) == "model name" {
			model = strings.TrimSpace(value)
			break
		}
	}
	return fmt.Sprintf("%d processors (%s), %s, %s", runtime.NumCPU(), model, runtime.GOOS+"/"+runtime.GOARCH, runtime.Version())
}

// write writes performance.md and its plot.
func (r *result) write(t *testing.T, folder string) error {
	t.Helper()
	root, err := repo.Root()
	if err != nil {
		return err
	}
	folder = filepath.Join(root, folder)
	if err := os.WriteFile(filepath.Join(folder, "performance.svg"), []byte(r.plot()), 0o644); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(folder, "performance.md"), []byte(r.page()), 0o644)
}

// plot shows the median of each phase for one caller and for many, at the most volumes.
func (r *result) plot() string {
	most := 0
	for _, row := range r.Rows {
		most = max(most, row.Volumes)
	}
	var groups []figures.Group
	value := func(m measured) float64 { return math.Max(float64(m.Quantile(.5))/float64(time.Millisecond), .1) }
	for _, row := range r.Rows {
		if row.Volumes == most {
			groups = append(groups, figures.Group{Name: fmt.Sprintf("%s, %d at a time", short(row.Phase), row.Callers), Bars: []figures.Bar{
				{Name: "DISTORT", Value: value(row.Product)}, {Name: "the bare writes", Value: value(row.Baseline)}, {Name: "polling each second", Value: value(row.Polling)},
			}})
		}
	}
	return figures.Plot(fmt.Sprintf("Median time of a call, with %d existing volumes", most), "ms", groups)
}

func short(phase string) string {
	return strings.ToLower(strings.TrimSuffix(strings.TrimPrefix(phase, "Controller"), "Volume"))
}

func (r *result) page() string {
	var b strings.Builder
	fmt.Fprintf(&b, `# Performance

%s
## Method

`+"`make bench`"+` runs the three programs against a real kube-apiserver and etcd (with fsync), with storage that
answers at once, so it measures the control plane. Two baselines run in turns with them: the same writes of a
volume's objects by programs that do nothing else and use watches, and the same with a caller that polls each
second, as many drivers do. Only DISTORT's attachments have keys. Times depend on the machine;
compare the ratios. See also
[the data path](performance-data.md) and [why it costs what it does](explanation/cost.md).

Measured on %s. One agent stands for all storage
nodes, and has all volumes: what is linear in the volumes of one node is linear here.

![Median times](performance.svg)

## Calls

`, r.summary(), r.Machine)
	rows := [][]string{{"call", "existing volumes", "callers", "p50", "p99", "calls/s", "p99 of baseline", "p50 to baseline", "rate to baseline", "faster than polling each second"}}
	for _, row := range r.Rows {
		rows = append(rows, []string{
			row.Phase, fmt.Sprint(row.Volumes), fmt.Sprint(row.Callers), ms(row.Product.Quantile(.5)), ms(row.Product.Quantile(.99)),
			fmt.Sprintf("%.0f", row.Product.rate()), ms(row.Baseline.Quantile(.99)), times(row.toBaseline()), fmt.Sprintf("%.0f %%", 100*row.Product.rate()/row.Baseline.rate()),
			times(ratio(row.Polling.Quantile(.5), row.Product.Quantile(.5))),
		})
	}
	b.WriteString(figures.Table(rows))
	b.WriteString("\n## Requests of each call\n\nThose for DISTORT's own objects and for Events, as the API server counted them, at the most volumes and callers.\n\n")
	b.WriteString(r.requestsTable())
	b.WriteString("\n## CPU of each call\n\nFor one volume, at the most volumes and callers. In brackets is what the baseline takes, whose parties run in the caller.\n\n")
	b.WriteString(r.cpuTable())
	b.WriteString("\n## Where the time goes\n\nMedians of the spans of single calls. Between the spans are writes to the API server and their way through watches.\n\n")
	b.WriteString(r.spansTable())
	b.WriteString("\n## Growth\n\nThe exponent by which times grow with the volumes that are there: 0 is flat, 1 is linear.\nThe baseline shows what the API server adds by itself as it fills. In brackets are the least and the most of single turns.\n\n")
	b.WriteString(r.growthTable())
	b.WriteString("\n## Memory, idleness, restart\n\nThe agent has its drives and its target in memory too. A restart lasts until it has checked every volume.\n\n")
	b.WriteString(r.sizesTable())
	fmt.Fprintf(&b, "\nAn agent with %d volumes takes %s the memory when other nodes have %d more.\n",
		volumesPerDrive, times(float64(r.Crowd.Beside)/float64(r.Crowd.Alone)), r.Crowd.Others)
	return b.String()
}

// summary has each call with the fewest and with the most callers, beside the most volumes.
func (r *result) summary() string {
	last := r.Rows[len(r.Rows)-1]
	rows := [][]string{{"call", "median, one caller", "times the baseline", fmt.Sprintf("calls/s, %d callers", last.Callers)}}
	for _, one := range r.Rows {
		for _, many := range r.Rows {
			if one.Volumes == last.Volumes && one.Callers == 1 && many.Volumes == last.Volumes && many.Callers == last.Callers && many.Phase == one.Phase {
				rows = append(rows, []string{one.Phase, ms(one.Product.Quantile(.5)), times(one.toBaseline()), fmt.Sprintf("%.0f", many.Product.rate())})
			}
		}
	}
	return fmt.Sprintf("Beside %d existing volumes:\n\n%s", last.Volumes, figures.Table(rows))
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

// series are the rows of one phase and number of callers, a row for each size.
type series []*row

// series has none when one size alone was measured.
func (r *result) series() (all []series) {
	for _, first := range r.Rows {
		s := slices.DeleteFunc(slices.Clone(r.Rows), func(o *row) bool { return o.Phase != first.Phase || o.Callers != first.Callers })
		if len(s) > 1 && s[0] == first {
			all = append(all, s)
		}
	}
	return all
}

// growth is the exponent of a quantile over all turns, with the least and the most of single turns.
func (s series) growth(q float64, of func(*row) measured) string {
	exponent := func(part func(measured) figures.Sample) float64 {
		var points []figures.Point
		for _, row := range s {
			points = append(points, figures.Point{X: float64(row.Volumes), Y: float64(part(of(row)).Quantile(q))})
		}
		return figures.Exponent(points)
	}
	var single []float64
	for i := range of(s[0]).Turns {
		single = append(single, exponent(func(m measured) figures.Sample { return m.Turns[i] }))
	}
	return fmt.Sprintf("%+.2f (%+.2f, %+.2f)", exponent(func(m measured) figures.Sample { return m.Sample }), slices.Min(single), slices.Max(single))
}

func (r *result) growthTable() string {
	rows := [][]string{{"call", "callers", "p50", "p50 of baseline", "p99", "p99 of baseline"}}
	for _, s := range r.series() {
		line := []string{s[0].Phase, fmt.Sprint(s[0].Callers)}
		for _, q := range []float64{.5, .99} {
			line = append(line, s.growth(q, func(r *row) measured { return r.Product }), s.growth(q, func(r *row) measured { return r.Baseline }))
		}
		rows = append(rows, line)
	}
	return figures.Table(rows)
}

func (r *result) sizesTable() string {
	rows := [][]string{{"volumes", "manager", "csi", "agent", "writes when idle", "restart of the agent"}}
	for _, s := range r.Sizes {
		line := []string{fmt.Sprint(s.Volumes)}
		for _, program := range []string{programs.Manager, programs.CSI, programs.Agent} {
			line = append(line, fmt.Sprintf("%d MiB, %.2f s a minute", s.Memory[program]>>20, s.Idle.perMinute(program)))
		}
		rows = append(rows, append(line, fmt.Sprintf("%.0f in %s", s.Idle.Requests.writes(), s.Idle.For.Round(time.Second)), s.Restart.String()))
	}
	return figures.Table(rows)
}

func (r restart) String() string {
	return fmt.Sprintf("%.1f s, %.0f writes", r.Took.Seconds(), r.Requests.writes())
}

func TestPageSaysWhatWasMeasured(t *testing.T) {
	sample := func(d time.Duration) measured {
		return measured{figures.Sample{d, d}, 2 * d, []figures.Sample{{d}, {time.Second}}}
	}
	r := &result{Machine: "a machine", Crowd: crowd{Alone: 2, Beside: 3}}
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
		"a machine", "1.00 POST nvmepartitions", "+1.00 (+0.00, +1.00)", "0 in 1m0s", "2.0 s, 1 writes", "1.50 × the memory",
		"1.25 ×", "125.00 ×", "91 MiB", "3.0 ms (2.0 ms)",
	} {
		if !strings.Contains(page, text) {
			t.Errorf("the page does not say %q:\n%s", text, page)
		}
	}
	if svg := r.plot(); !strings.Contains(svg, "create, 1 at a time") {
		t.Error(svg)
	}
}
