package telemetry

import (
	"cmp"
	"context"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"
)

// Work is what a node has done for a volume without a call, such as a failover.
type Work struct {
	// Name of the span.
	Name string
	// Parent is the traceparent of the operation that it is a part of. Without one it begins a trace.
	Parent string
	// Cause is the traceparent of the call that the volume comes from, which it links to.
	Cause string
	// Volume names the volume, and Changes say what was done to it, a line each.
	Volume  string
	Changes []string
	// Steps follow one another, and the last one ends now. There is at least one.
	Steps []Step
	// Err is why the last step has failed, or nil.
	Err error
}

// Step is a part of some Work.
type Step struct {
	Name  string
	Began time.Time
}

// Did makes the spans of work that has ended, so the work itself only reads the clock. Work without a parent joins
// the trace of an attempt that has failed before. The Tracer must not be nil.
func (t *Tracer) Did(w Work) {
	ctx, key, first := context.Background(), w.Name+" "+w.Volume, ""
	if w.Parent == "" {
		first = t.first(key)
	}
	if parent := remote(cmp.Or(w.Parent, first)); parent.IsValid() {
		ctx = trace.ContextWithRemoteSpanContext(ctx, parent)
	}
	ctx, span := t.tracer.Start(ctx, w.Name, trace.WithTimestamp(w.Steps[0].Began), links(first, w.Cause),
		trace.WithAttributes(attribute.String("distort.volume", w.Volume), attribute.StringSlice("distort.changes", w.Changes)))
	now := time.Now()
	for i, s := range w.Steps {
		_, step := t.tracer.Start(ctx, s.Name, trace.WithTimestamp(s.Began))
		if i+1 < len(w.Steps) {
			step.End(trace.WithTimestamp(w.Steps[i+1].Began))
		} else {
			end(step, now, w.Err)
		}
	}
	end(span, now, w.Err)
	if w.Parent == "" {
		t.note(key, traceparent(ctx), w.Err)
	}
}

func end(span trace.Span, at time.Time, err error) {
	if err != nil {
		span.SetStatus(codes.Error, err.Error())
	}
	span.End(trace.WithTimestamp(at))
}
