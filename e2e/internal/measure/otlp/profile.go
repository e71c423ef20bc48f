package otlp

import (
	"slices"

	"github.com/distort-io/distort/e2e/internal/measure/figures"
)

// Step is one span of a call, over many traces of that call.
type Step struct {
	Service, Name string
	// Begins counts from the start of the call.
	Begins, Takes figures.Sample
}

// Profile gathers the steps of the traces, in the order in which they first appear. The first span of a
// trace is its call. A span that comes twice in a trace is two steps.
func Profile(traces []Trace) []Step {
	type place struct {
		call, service, name string
		repeat              int
	}
	var places []place
	var steps []Step
	for _, trace := range traces {
		var call *Span
		seen := map[place]bool{}
		trace.Walk(func(s *Span, _ int) {
			if call == nil {
				call = s
			}
			p := place{call: call.Name, service: s.Service, name: s.Name}
			for seen[p] {
				p.repeat++
			}
			seen[p] = true
			if !slices.Contains(places, p) {
				places, steps = append(places, p), append(steps, Step{Service: s.Service, Name: s.Name})
			}
			step := &steps[slices.Index(places, p)]
			step.Begins, step.Takes = append(step.Begins, s.Start.Sub(call.Start)), append(step.Takes, s.Duration())
		})
	}
	return steps
}
