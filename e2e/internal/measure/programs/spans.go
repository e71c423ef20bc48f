package programs

import (
	"context"
	"net"
	"testing"

	"github.com/distort-io/distort/e2e/internal/measure/otlp"
)

// Receive runs the receiver until the test ends, and returns the environments of programs
// that export to it.
func Receive(t *testing.T, receiver *otlp.Receiver) (overGRPC, overHTTP []string) {
	t.Helper()
	var listeners [2]net.Listener
	for i := range listeners {
		var config net.ListenConfig
		l, err := config.Listen(t.Context(), "tcp", "127.0.0.1:0")
		must(t, err)
		listeners[i] = l
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- receiver.Serve(ctx, listeners[0], listeners[1]) }()
	t.Cleanup(func() { cancel(); must(t, <-ended) })
	return ExportTo("grpc", listeners[0].Addr().String()), ExportTo("http/protobuf", listeners[1].Addr().String())
}

// ExportTo is the environment of a program that exports its spans every 50 ms.
func ExportTo(protocol, address string) []string {
	return []string{"OTEL_EXPORTER_OTLP_ENDPOINT=http://" + address, "OTEL_EXPORTER_OTLP_PROTOCOL=" + protocol, "OTEL_BSP_SCHEDULE_DELAY=50"}
}
