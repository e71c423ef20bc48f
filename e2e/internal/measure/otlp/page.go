package otlp

import (
	"cmp"
	"io"
	"net/http"

	"github.com/distort-io/distort/modules/api/tracing/waterfall"
)

// WritePage writes the traces as one page that needs nothing else.
func WritePage(w io.Writer, title string, traces []Trace) error {
	all := make([]waterfall.Trace, len(traces))
	for i, t := range traces {
		all[i] = waterfall.Trace{ID: t.ID, Title: t.Title()}
		t.Walk(func(s *Span, depth int) {
			row := waterfall.Span{ID: s.ID, Service: s.Service, Name: s.Name, Depth: depth, Start: s.Start, End: s.End, Links: s.Links, Attributes: map[string]string{}}
			if s.Failed {
				row.Failure = cmp.Or(s.Failure, "failed")
			}
			for _, a := range s.Attributes {
				row.Attributes[a.Key] = a.Value
			}
			all[i].Spans = append(all[i].Spans, row)
		})
	}
	return waterfall.Write(w, title, all)
}

// Views serves what was received so far: at / as a page, at /summary as a table.
func (r *Receiver) Views(title string) http.Handler {
	// Who left before the end does not miss the rest.
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) { _ = WritePage(w, title, Traces(r.Spans())) })
	mux.HandleFunc("GET /summary", func(w http.ResponseWriter, _ *http.Request) { _ = WriteSummary(w, Traces(r.Spans())) })
	return mux
}
