package app

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	ctrlmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/distort-io/distort/modules/csi/internal/telemetry/metrics"
)

// readiness is what must be true before the program counts as ready.
type readiness struct {
	mu     sync.Mutex
	checks []check
}

type check struct {
	name    string
	ok      func() bool
	serving bool
}

// require adds a condition for /readyz.
func (r *readiness) require(name string, ok func() bool) { r.add(check{name: name, ok: ok}) }

// requireToServe adds a condition for /readyz and for CSI's Probe.
func (r *readiness) requireToServe(name string, ok func() bool) {
	r.add(check{name: name, ok: ok, serving: true})
}

func (r *readiness) add(c check) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.checks = append(r.checks, c)
}

// missing names the first condition that is not met.
func (r *readiness) missing(servingOnly bool) (name string, found bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.checks {
		if (c.serving || !servingOnly) && !c.ok() {
			return c.name, true
		}
	}
	return "", false
}

func (r *readiness) serving() bool {
	_, missing := r.missing(true)
	return !missing
}

func (r *readiness) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	if name, missing := r.missing(false); missing {
		http.Error(w, "not yet: "+name, http.StatusServiceUnavailable)
		return
	}
	answerOK(w, nil)
}

// answerOK needs no error: whoever asked and left does not miss the answer.
func answerOK(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "ok\n") }

// serveHTTP opens the addresses for probes and metrics.
func (p *parts) serveHTTP(ctx context.Context, o Options, log logr.Logger) error {
	probes := http.NewServeMux()
	probes.HandleFunc("/healthz", answerOK)
	probes.Handle("/readyz", p.ready)
	// kubectl distort top reads these through a forwarded port, so it works where metrics are not served.
	volumes := prometheus.NewRegistry()
	volumes.MustRegister(metrics.Volumes)
	probes.Handle("/metrics/volumes", promhttp.HandlerFor(volumes, promhttp.HandlerOpts{}))
	samples := http.NewServeMux()
	samples.Handle("/metrics", promhttp.HandlerFor(ctrlmetrics.Registry, promhttp.HandlerOpts{}))
	for _, s := range []struct {
		address string
		handler http.Handler
	}{{o.HealthAddress, probes}, {o.MetricsAddress, samples}} {
		if s.address == "" || s.address == "0" {
			continue
		}
		listener, err := listen(ctx, s.address)
		// A node plugin that was killed keeps its ports while it waits for I/O, which only this process can release.
		waitsForPort := o.Mode.node() && errors.Is(err, syscall.EADDRINUSE)
		if err != nil && !waitsForPort {
			return err
		}
		p.group.Go(func() error {
			if waitsForPort {
				log.Error(err, "the plugin works, but cannot be probed or scraped until the port is free")
				listener = listenWhenFree(ctx, s.address)
			}
			if listener == nil {
				return nil
			}
			return serveUntilDone(ctx, listener, s.handler)
		})
	}
	return nil
}

func listen(ctx context.Context, address string) (net.Listener, error) {
	var config net.ListenConfig
	listener, err := config.Listen(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("listen on %s: %w", address, err)
	}
	return listener, nil
}

// listenWhenFree returns nil if ctx ends first.
func listenWhenFree(ctx context.Context, address string) net.Listener {
	for ticks := time.Tick(time.Second); ; {
		select {
		case <-ctx.Done():
			return nil
		case <-ticks:
		}
		if listener, err := listen(ctx, address); err == nil {
			return listener
		}
	}
}

func serveUntilDone(ctx context.Context, listener net.Listener, handler http.Handler) error {
	server := &http.Server{Handler: handler, ReadHeaderTimeout: 5 * time.Second}
	context.AfterFunc(ctx, func() { _ = server.Close() }) // the program ends anyway
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve %s: %w", listener.Addr(), err)
	}
	return nil
}
