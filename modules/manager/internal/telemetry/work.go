package telemetry

import (
	"context"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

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
	// Volume names the VolumeMirror by which kubectl distort trace finds the span.
	Volume string
}

// Did makes the span of some work. Work that is done again after it failed has a
// span of its own, which links to the first attempt.
func (t *Tracer) Did(w Work) {
	if t != nil {
		t.end(t.start(w), w)
	}
}

// Write makes the span of a write that asks another program for work. write gets the span's traceparent, to put it on
// the object. A write that has lost against another one has no span. The Tracer must not be nil.
func (t *Tracer) Write(w Work, write func(traceparent string) error) error {
	w.Began = time.Now()
	span, carrier := t.start(w), propagation.MapCarrier{}
	propagation.TraceContext{}.Inject(trace.ContextWithSpan(context.Background(), span), carrier)
	w.Err = write(carrier.Get("traceparent"))
	if !apierrors.IsConflict(w.Err) && !apierrors.IsAlreadyExists(w.Err) && !apierrors.IsNotFound(w.Err) {
		t.end(span, w)
	}
	return w.Err
}

func (t *Tracer) start(w Work) trace.Span {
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
	_, span := t.tracer.Start(ctx, w.Name, options...)
	return span
}

func (t *Tracer) end(span trace.Span, w Work) {
	if w.Volume != "" {
		span.SetAttributes(attribute.String("distort.volume", w.Volume))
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
