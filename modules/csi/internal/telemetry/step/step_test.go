package step_test

import (
	"context"
	"errors"
	"testing"

	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/distort-io/distort/modules/csi/internal/telemetry/step"
)

// A format goes on after its call has run out of time.
func TestAStepIsBelowItsCallEvenAfterThatHasEnded(t *testing.T) {
	exporter := tracetest.NewInMemoryExporter()
	ctx, call := sdktrace.NewTracerProvider(sdktrace.WithSyncer(exporter)).Tracer("").Start(t.Context(), "call")
	call.End()
	_, end := step.Begin(ctx, "format")
	end(errors.New("no space"))
	spans := exporter.GetSpans()
	if s := spans[len(spans)-1]; s.Name != "format" || s.Parent.SpanID() != call.SpanContext().SpanID() || s.Status.Description != "no space" {
		t.Errorf("the span is %+v", s)
	}
}

func TestOffCostsNothing(t *testing.T) {
	if n := testing.AllocsPerRun(10, func() { _, end := step.Begin(context.Background(), "mount"); end(nil) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}
