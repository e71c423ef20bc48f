package bench

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/measure/figures"
)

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

// growth computes the exponent of a quantile for each turn, and returns their median, minimum and maximum.
// The exponent of all turns' calls together could lie outside that range, because the quantile of each
// size may then come from a different turn.
func (s series) growth(q float64, of func(*row) measured) string {
	var exponents []float64
	for turn := range of(s[0]).Turns {
		var points []figures.Point
		for _, row := range s {
			took := of(row).Turns[turn].Quantile(q)
			points = append(points, figures.Point{X: float64(row.Volumes), Y: float64(took)})
		}
		exponents = append(exponents, figures.Exponent(points))
	}
	slices.Sort(exponents)
	median := exponents[len(exponents)/2]
	return fmt.Sprintf("%+.2f (%+.2f, %+.2f)", median, slices.Min(exponents), slices.Max(exponents))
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

func TestGrowthLiesWithinTheRangeOfItsTurns(t *testing.T) {
	rowOf := func(volumes int, byTurn ...figures.Sample) *row {
		r := &row{Volumes: volumes}
		for _, turn := range byTurn {
			r.Product.add(measured{Sample: turn})
		}
		return r
	}
	const s = time.Second
	// The median of each turn grows by a factor of 2, 2 and 4. The median of all calls grows by a factor of 20.
	sizes := series{
		rowOf(10, figures.Sample{s, s, s}, figures.Sample{s, s, s}, figures.Sample{5 * s, 5 * s, 5 * s}),
		rowOf(100, figures.Sample{2 * s, 2 * s, 20 * s}, figures.Sample{2 * s, 2 * s, 20 * s}, figures.Sample{20 * s, 20 * s, 20 * s}),
	}
	got := sizes.growth(.5, func(r *row) measured { return r.Product })
	if want := "+0.30 (+0.30, +0.60)"; got != want {
		t.Errorf("growth is %s, want %s", got, want)
	}
}
