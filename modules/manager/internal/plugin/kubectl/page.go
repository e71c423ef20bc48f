package kubectl

import (
	"strings"

	"github.com/distort-io/distort/modules/api/tracing/waterfall"
	"github.com/distort-io/distort/modules/manager/internal/plugin/jaeger"
)

// waterfalls are the phases that Jaeger has, as a page shows them.
func waterfalls(histories []history) []waterfall.Trace {
	var all []waterfall.Trace
	for _, h := range histories {
		for _, one := range h.Phases {
			if one.Trace == nil {
				continue
			}
			t := waterfall.Trace{ID: one.TraceID, Title: h.Subject.String() + ": " + one.Name}
			one.Trace.Walk(func(s *jaeger.Span, depth int) {
				t.Spans = append(t.Spans, waterfall.Span{
					ID: s.ID, Service: s.Service, Name: s.Name, Depth: depth, Start: s.Start, End: s.Start.Add(s.Duration),
					Failure: s.Failure, Attributes: s.Attributes, Links: linksOf(s, t.ID),
				})
			})
			all = append(all, t)
		}
	}
	return all
}

// linksOf names the relations, which Jaeger does not keep: within its trace a span links
// to nothing but its first attempt.
func linksOf(s *jaeger.Span, trace string) []waterfall.Link {
	var out []waterfall.Link
	for _, text := range s.Links {
		link := waterfall.Link{Relation: "cause"}
		if link.TraceID, link.ID, _ = strings.Cut(text, "/"); link.TraceID == trace {
			link.Relation = "first attempt"
		}
		out = append(out, link)
	}
	return out
}
