package bench

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/measure/programs"
)

// statedFor is the number of volumes for which there are limits of memory and restart.
const statedFor = 10000

// targets says which of the limits are met.
func (r *result) targets() string {
	rows := [][]string{{"target", "measured", "met"}}
	reached := 0
	add := func(target string, met bool, format string, args ...any) {
		if met {
			reached++
		}
		rows = append(rows, []string{target, fmt.Sprintf(format, args...), figures.Met(met)})
	}
	for _, row := range r.Rows {
		who := fmt.Sprintf("%s, %d volumes, %d callers", row.Phase, row.Volumes, row.Callers)
		switch row.Callers {
		case 1:
			add("p50 ≤ 2.5 × the baseline: "+who, row.toBaseline() <= 2.5, "%.2f ×", row.toBaseline())
			faster := ratio(row.Polling.Quantile(.5), row.Product.Quantile(.5))
			add("≥ 20 × faster than polling each second: "+who, faster >= 20, "%.0f ×", faster)
		case 100:
			rate := row.Product.rate() / row.Baseline.rate()
			add("rate ≥ 70 % of the baseline: "+who, rate >= .7, "%.0f %%", 100*rate)
			p99 := row.Product.Quantile(.99)
			add("p99 < 2 s: "+who, p99 < 2*time.Second, "%s", ms(p99))
		}
	}
	grown := float64(r.Crowd.Beside) / float64(r.Crowd.Alone)
	add(fmt.Sprintf("agent's memory ≤ 1.05 × as alone: %d volumes of its own, %d of others", volumesPerDrive, r.Crowd.Others), grown <= 1.05, "%s", times(grown))
	for _, s := range r.Sizes {
		for _, program := range slices.Sorted(maps.Keys(s.Idle.CPU)) {
			used := s.Idle.perMinute(program)
			add(fmt.Sprintf("idle ≤ 0.1 s each minute: %s, %d volumes", program, s.Volumes), used <= .1, "%.2f s", used)
		}
		if bytes := s.Memory[programs.Manager]; s.Volumes == statedFor {
			add(fmt.Sprintf("manager's memory ≤ 90 MiB: %d volumes", s.Volumes), bytes <= 90<<20, "%.1f MiB", float64(bytes)/(1<<20))
			add(fmt.Sprintf("restart ≤ 3 s without a write: %d volumes", s.Volumes), s.Restart.Took <= 3*time.Second && s.Restart.Requests.writes() == 0, "%s", s.Restart)
		}
	}
	return fmt.Sprintf("%d of %d are met. [Why the others are not](explanation/cost.md#what-misses-its-target).\n\n%s", reached, len(rows)-1, figures.Table(rows))
}
