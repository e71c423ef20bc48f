package bench

import (
	"strings"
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
	rows := [][]string{{"program", "span", "begins after", "takes"}}
	for _, s := range otlp.Profile(r.Traces) {
		name := s.Name
		if strings.HasPrefix(name, "csi.v1.") {
			name = "**" + name + "**"
		}
		rows = append(rows, []string{s.Service, name, ms(s.Begins.Quantile(.5)), ms(s.Takes.Quantile(.5))})
	}
	return figures.Table(rows)
}
