package bench

import (
	"slices"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/measure/otlp"
	"github.com/distort-io/distort/e2e/internal/measure/programs"
)

// measureSpans makes calls one after the other, with tracing on.
func (r *result) measureSpans(t *testing.T) {
	receiver := otlp.NewReceiver()
	env, _ := programs.Receive(t, receiver)
	b := start(t, 2, env)
	names := b.more(volumesPerDrive)
	for _, c := range b.product.calls() {
		_, err := run(t.Context(), 1, names, c)
		must(t, err)
	}
	b.settle(time.Second)
	r.Traces = otlp.Traces(receiver.Spans())
}

// spansTable has the medians of when each span of a call begins and how long it takes.
func (r *result) spansTable() string {
	type place struct{ call, service, span string }
	var order []place
	begins, takes := map[place]figures.Sample{}, map[place]figures.Sample{}
	for _, trace := range r.Traces {
		var root *otlp.Span
		trace.Walk(func(s *otlp.Span, _ int) {
			if root == nil { // the call; in a later phase the agent's spans are roots too
				root = s
			}
			p := place{root.Name, s.Service, s.Name}
			if !slices.Contains(order, p) {
				order = append(order, p)
			}
			begins[p], takes[p] = append(begins[p], s.Start.Sub(root.Start)), append(takes[p], s.Duration())
		})
	}
	rows := [][]string{{"program", "span", "begins after", "takes"}}
	for _, p := range order {
		name := p.span
		if name == p.call {
			name = "**" + name + "**"
		}
		rows = append(rows, []string{p.service, name, ms(begins[p].Quantile(.5)), ms(takes[p].Quantile(.5))})
	}
	return figures.Table(rows)
}
