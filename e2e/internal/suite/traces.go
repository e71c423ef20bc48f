package suite

import (
	"fmt"
	"testing"

	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/measure/otlp"
)

// ReceiveTraces collects spans until the test ends. The product sends them once its chart has the value.
func ReceiveTraces(t *testing.T, l *lab.Lab) (receiver *otlp.Receiver, value string) {
	t.Helper()
	overGRPC, err := l.Listen(t.Context(), layout.TracesPortGRPC)
	Must(t, err)
	overHTTP, err := l.Listen(t.Context(), layout.TracesPort)
	Must(t, err)
	receiver = otlp.NewReceiver()
	served := make(chan error, 1)
	go func() { served <- receiver.Serve(t.Context(), overGRPC, overHTTP) }()
	t.Cleanup(func() { Must(t, <-served) })
	return receiver, fmt.Sprintf("otel.OTEL_EXPORTER_OTLP_ENDPOINT=http://%s:%d", layout.HostAddress, layout.TracesPort)
}
