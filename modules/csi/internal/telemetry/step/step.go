// Package step makes spans for what takes time inside a call.
package step

import (
	"context"

	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"
)

// Begin starts a span below that of ctx, and none without one. end takes the step's error:
//
//	ctx, end := step.Begin(ctx, "mount")
//	defer func() { end(err) }()
func Begin(ctx context.Context, name string) (_ context.Context, end func(error)) {
	parent := trace.SpanFromContext(ctx)
	if !parent.SpanContext().IsSampled() {
		return ctx, func(error) {}
	}
	inner, span := parent.TracerProvider().Tracer("distort-csi").Start(ctx, name)
	return inner, func(err error) {
		if err != nil {
			span.SetStatus(codes.Error, err.Error())
		}
		span.End()
	}
}
