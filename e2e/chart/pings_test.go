package chart

import (
	"context"
	"encoding/pem"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// silentListener accepts connections that drop all they receive once silent is set.
type silentListener struct {
	net.Listener
	silent *atomic.Bool
}

func (l silentListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return silentConn{conn, l.silent}, err
}

type silentConn struct {
	net.Conn
	silent *atomic.Bool
}

func (c silentConn) Read(data []byte) (int, error) {
	for {
		n, err := c.Conn.Read(data)
		if err != nil || !c.silent.Load() {
			return n, err
		}
	}
}

// http2Variables returns the variables for HTTP/2, which must be the same in all containers.
func http2Variables(t *testing.T) map[string]string {
	t.Helper()
	var first map[string]string
	for _, w := range workloads(t, render(t, "--set", "snapshots.enabled=true")) {
		for _, c := range w.pod.Containers {
			variables := map[string]string{}
			for _, e := range c.Env {
				if strings.HasPrefix(e.Name, "HTTP2_") {
					variables[e.Name] = e.Value
				}
			}
			if first == nil {
				first = variables
			}
			if diff := cmp.Diff(first, variables); diff != "" {
				t.Errorf("%s: %s (-other containers +this one):\n%s", w.name, c.Name, diff)
			}
		}
	}
	return first
}

// Failovers and fences need the API server, so no program may wait long for one that has lost its power.
func TestContainersLeaveASilentAPIServer(t *testing.T) {
	for name, value := range http2Variables(t) {
		t.Setenv(name, value)
	}
	var silent atomic.Bool
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	server.Listener = silentListener{server.Listener, &silent}
	server.EnableHTTP2 = true
	server.StartTLS()
	defer server.Close()
	defer server.CloseClientConnections()

	config := &rest.Config{Host: server.URL}
	config.CAData = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		t.Fatal(err)
	}
	get := func(ctx context.Context) error {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, server.URL, nil)
		if err != nil {
			return err
		}
		response, err := client.Do(request)
		if err != nil {
			return err
		}
		return response.Body.Close()
	}
	if err := get(t.Context()); err != nil {
		t.Fatal(err)
	}

	silent.Store(true)
	const limit = (v1alpha1.LeaseStaleSeconds - v1alpha1.LeaseRenewSeconds) * time.Second
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	if err := get(ctx); err == nil || !strings.Contains(err.Error(), "connection lost") {
		t.Errorf("the client has not given up its connection within %s: %v", limit, err)
	}
}
