package bench

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/measure/otlp"
	"github.com/distort-io/distort/e2e/internal/repo"
)

// result is what a run has found.
type result struct {
	Origin figures.Origin
	Rows   []*row
	Sizes  []size
	Crowd  crowd
	Traces []otlp.Trace
}

// find returns the row of a phase with so many volumes and callers, or nil if it was not measured.
func (r *result) find(phase string, volumes, callers int) *row {
	for _, row := range r.Rows {
		sameLoad := row.Volumes == volumes && row.Callers == callers
		if sameLoad && row.Phase == phase {
			return row
		}
	}
	return nil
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

func (r restart) String() string {
	return fmt.Sprintf("%.1f s, %.0f writes", r.Took.Seconds(), r.Requests.writes())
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

func mib(bytes int64) string { return fmt.Sprintf("%d MiB", bytes>>20) }

// currentOrigin describes this machine and the checkout.
func currentOrigin(t *testing.T) figures.Origin {
	t.Helper()
	root, err := repo.Root()
	must(t, err)
	origin, err := figures.CurrentOrigin(t.Context(), root)
	must(t, err)
	return origin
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
				{Name: "DISTORT", Value: value(row.Product)}, {Name: "baseline", Value: value(row.Baseline)}, {Name: "polling each second", Value: value(row.Polling)},
			}})
		}
	}
	return figures.Plot(fmt.Sprintf("Median time of a call, with %d existing volumes", most), "ms", groups)
}

func short(phase string) string {
	return strings.ToLower(strings.TrimSuffix(strings.TrimPrefix(phase, "Controller"), "Volume"))
}
