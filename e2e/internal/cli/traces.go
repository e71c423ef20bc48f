package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/measure/otlp"
)

// lastSpans is how long the product keeps spans before it exports them (traced), and
// some more.
const lastSpans = 3 * time.Second

// traced are the chart's values with which the product exports its spans to the lab's
// command.
func traced() []string {
	return []string{
		fmt.Sprintf("otel.OTEL_EXPORTER_OTLP_ENDPOINT=http://%s:%d", layout.HostAddress, layout.TracesPort),
		"otel.OTEL_BSP_SCHEDULE_DELAY=1000", // milliseconds
	}
}

// collectorCommand is the hidden command that takes the product's spans and shows them.
const collectorCommand = "collector"

func newCollector() *cobra.Command {
	return &cobra.Command{Use: collectorCommand, Hidden: true, Args: cobra.NoArgs, RunE: func(cmd *cobra.Command, _ []string) error {
		listen := func(port int) (net.Listener, error) {
			return (&net.ListenConfig{}).Listen(cmd.Context(), "tcp", net.JoinHostPort(layout.HostAddress, strconv.Itoa(port)))
		}
		overGRPC, errGRPC := listen(layout.TracesPortGRPC)
		overHTTP, errHTTP := listen(layout.TracesPort)
		people, err := lab.Inherited()
		if err := errors.Join(err, errGRPC, errHTTP); err != nil {
			return err
		}
		r, ended := otlp.NewReceiver(), make(chan error, 2)
		views := &http.Server{Handler: r.Views("The demo's traces"), ReadHeaderTimeout: time.Minute}
		go func() { ended <- views.Serve(people) }()
		go func() { ended <- r.Serve(cmd.Context(), overGRPC, overHTTP) }()
		return <-ended
	}}
}

// showTraces prints the summary of the collector at that URL and writes its page, which
// stays when the lab goes.
func showTraces(ctx context.Context, out io.Writer, l *lab.Lab, collector string) error {
	// More spans may come until then; there is nothing that says which is the last.
	select {
	case <-time.After(lastSpans):
	case <-ctx.Done():
	}
	fmt.Fprint(out, "\nWhat the programs did, a trace for each operation:\n\n")
	var page bytes.Buffer
	if err := errors.Join(fetch(ctx, out, collector+"/summary"), fetch(ctx, &page, collector)); err != nil {
		return fmt.Errorf("read the traces: %w", err)
	}
	path := filepath.Join(l.LogDir(), "traces.html")
	if err := os.WriteFile(path, page.Bytes(), 0o644); err != nil {
		return fmt.Errorf("write the page of traces: %w", err)
	}
	fmt.Fprintf(out, "\nall spans, as a page: file://%s\n", path)
	if os.Getenv(envKeep) != "" {
		fmt.Fprintf(out, "with those that come while the lab is up: %s\n", collector)
	}
	fmt.Fprintln(out)
	return nil
}

func fetch(ctx context.Context, to io.Writer, address string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	_, err = io.Copy(to, response.Body)
	return err
}
