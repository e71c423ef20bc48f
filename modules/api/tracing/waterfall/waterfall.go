// Package waterfall writes traces as one page of HTML that needs nothing else.
package waterfall

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"slices"
	"time"
)

// Trace is a section of the page.
type Trace struct {
	ID, Title string
	// Spans in the order of their rows: each before those that it caused.
	Spans []Span
}

// Span is a row of the page.
type Span struct {
	ID, Service, Name string
	// Depth is 0 for a root.
	Depth      int
	Start, End time.Time
	// Failure is why the work failed; empty when it did not.
	Failure    string
	Attributes map[string]string
	Links      []Link
}

// Link is another span that has to do with this one.
type Link struct {
	TraceID, ID string
	// Relation is what that span is to this one, such as "first attempt".
	Relation string
}

//go:embed page.html
var pageText string

var page = template.Must(template.New("page").Funcs(template.FuncMap{"brief": Brief, "percent": percent}).Parse(pageText))

// section is a trace with what its spans come to.
type section struct {
	Trace
	Start  time.Time
	Length time.Duration
	Failed bool
}

// Write writes a waterfall for each trace, with the attributes, failures and links of
// every span. Its errors are those of w.
func Write(w io.Writer, title string, traces []Trace) error {
	var sections []section
	for _, t := range traces {
		if len(t.Spans) == 0 {
			continue
		}
		s := section{Trace: t, Start: slices.MinFunc(t.Spans, func(a, b Span) int { return a.Start.Compare(b.Start) }).Start.UTC()}
		for _, span := range t.Spans {
			s.Length, s.Failed = max(s.Length, span.End.Sub(s.Start)), s.Failed || span.Failure != ""
		}
		sections = append(sections, s)
	}
	return page.Execute(w, map[string]any{"Title": title, "Traces": sections})
}

// percent is a share of the whole; of nothing it is nothing.
func percent(part, whole time.Duration) string {
	return fmt.Sprintf("%.3f", 100*float64(part)/float64(max(whole, 1)))
}

// Brief is a duration with three digits or so.
func Brief(d time.Duration) string {
	switch {
	case d < time.Millisecond:
		return d.Round(time.Microsecond).String()
	case d < time.Second:
		return d.Round(time.Millisecond).String()
	case d < time.Minute:
		return d.Round(10 * time.Millisecond).String()
	}
	return d.Round(time.Second).String()
}
