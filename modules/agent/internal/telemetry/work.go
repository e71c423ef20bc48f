package telemetry

import (
	"context"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/telemetry/steps"
	"github.com/distort-io/distort/modules/api/tracing"
)

// Work is what was done for an object, or tried.
type Work struct {
	// Name of the span, such as "export".
	Name string
	// Object that the work was for, and the phase of its life.
	Object metav1.Object
	Phase  tracing.Phase
	// Late work belongs to no phase, such as a repair. It is a trace of its own,
	// which links to the object's.
	Late bool
	// Began is when it began. It ends now.
	Began time.Time
	// Err is why it failed, nil when it did not.
	Err error
	// Changes that were made, a line each, and Place where.
	Changes []string
	Place   string
}

// Collect returns the context for a reconcile, in which Did finds the steps of its work.
func (t *Tracer) Collect(ctx context.Context) context.Context {
	if t == nil {
		return ctx
	}
	return steps.Collect(ctx)
}

// Did makes the span of some work, and below it those of its steps. Work that is done again after
// it failed has a span of its own, which links to the first attempt.
func (t *Tracer) Did(ctx context.Context, w Work) {
	if t == nil {
		return
	}
	taken := steps.Since(ctx, w.Began)
	ctx, own := context.Background(), remote(tracing.Traceparent(w.Object))
	options := []trace.SpanStartOption{trace.WithTimestamp(w.Began), trace.WithAttributes(
		attribute.String("distort.object", w.Object.GetName()), attribute.String("distort.uid", string(w.Object.GetUID())),
	)}
	link := func(span trace.SpanContext, relation string) {
		if span.IsValid() {
			options = append(options, trace.WithLinks(trace.Link{SpanContext: span, Attributes: []attribute.KeyValue{attribute.String("distort.link", relation)}}))
		}
	}
	first, tooOld := t.first(w)
	switch parent := remote(tracing.Parent(w.Object, w.Phase)); {
	case w.Late || tooOld:
		link(own, "cause")
	case w.Phase == tracing.Begin:
		ctx = trace.ContextWithRemoteSpanContext(ctx, own)
	case parent.IsValid():
		ctx = trace.ContextWithRemoteSpanContext(ctx, parent)
		link(own, "cause")
	default:
		ctx = context.WithValue(ctx, traceIDKey{}, trace.TraceID(tracing.Derive(w.Object.GetUID(), w.Phase)))
		link(own, "cause")
	}
	link(first, "first attempt")
	ctx, span := t.tracer.Start(ctx, w.Name, options...)
	for _, step := range taken {
		t.step(ctx, step)
	}
	if w.Place != "" {
		span.SetAttributes(attribute.String("distort.place", w.Place))
	}
	if len(w.Changes) > 0 {
		span.SetAttributes(attribute.StringSlice("distort.changes", w.Changes))
	}
	if w.Err != nil {
		span.SetStatus(codes.Error, w.Err.Error())
	}
	span.End()
	t.note(w, span.SpanContext())
}

func (t *Tracer) step(ctx context.Context, s steps.Step) {
	_, span := t.tracer.Start(ctx, s.Name, trace.WithTimestamp(s.Began))
	if s.Detail != "" {
		span.SetAttributes(attribute.String("distort.command", s.Detail))
	}
	if s.Err != nil {
		span.SetStatus(codes.Error, s.Err.Error())
	}
	span.End(trace.WithTimestamp(s.Ended))
}
