package otlp

import (
	"cmp"
	"fmt"
	"io"
	"path"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/distort-io/distort/modules/api/tracing/waterfall"
)

// extent is when the first span of a trace began, and how long it took until the
// last one ended.
func (t Trace) extent() (begin time.Time, length time.Duration) {
	var end time.Time
	t.Walk(func(s *Span, _ int) {
		if begin.IsZero() || s.Start.Before(begin) {
			begin = s.Start
		}
		if s.End.After(end) {
			end = s.End
		}
	})
	return begin, end.Sub(begin)
}

// subject is the name of the span that began a trace, and that one's volume or object. A CSI call comes before the
// other roots, whatever the clocks of their nodes say.
func (t Trace) subject() (operation, of string) {
	named := false
	t.Walk(func(s *Span, depth int) {
		if call := depth == 0 && strings.HasPrefix(s.Name, "csi.v1."); operation == "" || call && !named {
			operation, of, named = path.Base(s.Name), cmp.Or(s.Attribute("distort.volume"), s.Attribute("distort.object")), call
		}
	})
	return operation, of
}

// Title says what a trace is about.
func (t Trace) Title() string {
	operation, of := t.subject()
	return strings.TrimSpace(operation + " " + of)
}

// WriteSummary writes a line for each kind of operation, in the order of their first traces.
func WriteSummary(w io.Writer, traces []Trace) error {
	type summary struct {
		traces, spans, failed int
		longest               time.Duration
	}
	var names []string
	byName := map[string]*summary{}
	for _, t := range traces {
		name, _ := t.subject()
		if byName[name] == nil {
			names, byName[name] = append(names, name), &summary{}
		}
		sum := byName[name]
		_, length := t.extent()
		sum.traces, sum.longest = sum.traces+1, max(sum.longest, length)
		t.Walk(func(s *Span, _ int) {
			if sum.spans++; s.Failed {
				sum.failed++
			}
		})
	}
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "  OPERATION\tTRACES\tSPANS\tFAILED SPANS\tLONGEST")
	for _, name := range names {
		sum := byName[name]
		fmt.Fprintf(table, "  %s\t%d\t%d\t%d\t%s\n", name, sum.traces, sum.spans, sum.failed, waterfall.Brief(sum.longest))
	}
	return table.Flush()
}
