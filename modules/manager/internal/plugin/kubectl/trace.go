package kubectl

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/modules/api/tracing/waterfall"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/plugin/jaeger"
	"github.com/distort-io/distort/modules/manager/internal/plugin/timeline"
)

// history is what became of one volume.
type history struct {
	Subject explain.Subject `json:"subject"`
	// Phases are the traces of the volume's life, oldest first.
	Phases []phase `json:"phases"`
	// Timeline is what the objects say; absent when Jaeger was asked.
	Timeline []timeline.Entry `json:"timeline,omitempty"`
	// Unreadable is what the user has no right to.
	Unreadable []explain.Unreadable `json:"unreadable,omitempty"`
}

func newTrace(o *options) *cobra.Command {
	var address string
	command := &cobra.Command{
		Use:   "trace (pvc/NAME | pod/NAME | NAME)",
		Short: "Show what happened to a volume, step by step and with times",
		Long: `Show what happened to a volume, step by step and with times.

With --jaeger-url the spans of all programs come from Jaeger, a tree for each phase
of the volume's life. Without it, the timeline of conditions and Events is shown,
and the IDs under which traces can be found.`,
		Example: `  kubectl distort trace data -n demo
  kubectl distort trace pvc/data --jaeger-url http://localhost:16686 -o html >data.html`,
		Args: oneOf("claim or pod"),
	}
	command.Flags().StringVar(&address, "jaeger-url", "", "address of Jaeger's page, whose query API is asked")
	output := outputFlag(command, "html")
	command.RunE = func(command *cobra.Command, args []string) error {
		if output.value == "html" && address == "" {
			return errors.New("--output html: needs --jaeger-url, which has the spans")
		}
		var source *jaeger.Client
		if address != "" {
			var err error
			if source, err = jaeger.New(address, o.timeout); err != nil {
				return err
			}
		}
		s, err := o.connect()
		if err != nil {
			return err
		}
		snapshots, err := s.snapshots(command.Context(), args[0])
		if err != nil {
			return err
		}
		histories := make([]history, 0, len(snapshots))
		for _, snapshot := range snapshots {
			h, err := s.history(command.Context(), snapshot, source)
			if err != nil {
				return err
			}
			histories = append(histories, h)
		}
		if output.value == "html" {
			return waterfall.Write(command.OutOrStdout(), args[0], waterfalls(histories))
		}
		p := newPrinter(command.OutOrStdout())
		if output.json() {
			return p.json(map[string]any{"volumes": histories})
		}
		for i, h := range histories {
			p.history(h, i > 0)
		}
		return nil
	}
	return command
}

// history asks Jaeger, or the objects when there is no Jaeger or no trace.
func (s *session) history(ctx context.Context, snapshot explain.Snapshot, source *jaeger.Client) (history, error) {
	h := history{Subject: snapshot.Subject, Phases: phasesOf(snapshot), Unreadable: snapshot.Unreadable}
	// Version 0.1.0 has given the mirror of a migrated volume no context, but its operations have spans.
	if source != nil && (len(h.Phases) > 0 || snapshot.Mirror != nil) {
		if err := h.ask(ctx, snapshot, source); err != nil || len(h.Phases) > 0 {
			return h, err
		}
	}
	events, err := s.gatherer.Events(ctx, snapshot)
	h.Timeline = timeline.Of(snapshot, events)
	return h, err
}

// history writes the phases as trees, or the timeline.
func (p *printer) history(h history, again bool) {
	if again {
		p.printf("\n")
	}
	p.printf("%s\n", p.paint(cell{h.Subject.String(), head}))
	if len(h.Timeline) > 0 {
		p.timeline(h.Timeline)
	}
	for _, one := range h.Phases {
		p.printf("\n  %s  trace %s\n", p.paint(cell{one.Name, head}), one.TraceID)
		switch {
		case one.Trace != nil:
			p.trace(*one.Trace)
		case one.Missing != "":
			p.printf("    %s\n", one.Missing)
		}
	}
	if len(h.Phases) == 0 {
		p.printf("\n  no trace: none was recorded when the volume was created (value otel of the chart)\n")
	}
	p.unreadable(h.Unreadable)
}

func (p *printer) trace(t jaeger.Trace) {
	begin, _ := t.Begin()
	var rows [][]cell
	t.Walk(func(s *jaeger.Span, depth int) {
		row := []cell{
			{"+" + waterfall.Brief(s.Start.Sub(begin)), faint}, plain(waterfall.Brief(s.Duration)), plain(s.Service), plain(strings.Repeat("  ", depth) + s.Name), {s.Failure, bad},
		}
		if links := len(s.Links); links > 0 {
			row = append(row, cell{"links to " + strings.Join(s.Links, ", "), faint})
		}
		rows = append(rows, row)
	})
	p.table("    ", rows)
}

func (p *printer) timeline(entries []timeline.Entry) {
	var rows [][]cell
	begin := entries[0].Time
	for _, e := range entries {
		what := cell{text: e.What, style: good}
		if e.Bad {
			what.style = bad
		} else if e.What == "Event" || e.What == "created" {
			what.style = ""
		}
		said := e.Message
		if e.Reason != "" {
			said = e.Reason + ": " + said
		}
		if e.Count > 0 {
			said += fmt.Sprintf(" (%d times)", e.Count)
		}
		rows = append(rows, []cell{
			{e.Time.Format(time.RFC3339), faint}, {"+" + waterfall.Brief(e.Time.Sub(begin)), faint}, plain(e.Kind + " " + e.Name), what, plain(strings.TrimSuffix(said, ": ")),
		})
	}
	p.printf("\n")
	p.table("  ", rows)
}
