// Package dashboard serves the read-only page of `kubectl distort dashboard`.
//
// Data flows one way. Package cache watches the API server, and the sampler reads the node plugins. The refresher builds a
// view.Snapshot of both, and the handler answers browsers from that snapshot. So no request of a browser reaches the cluster.
package dashboard

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/plugin/dashboard/cache"
)

// Options say what a dashboard shows.
type Options struct {
	Source cache.Source
	// Gatherer has the settings of the installation. The dashboard replaces its Reader.
	Gatherer gather.Gatherer
	Plugins  PluginReader
	// Cluster is the name that the page shows.
	Cluster string
	// Namespace limits the claims, unless it is empty.
	Namespace string
	// Port is 0 for any free one.
	Port uint16
}

// Dashboard is a server on the loopback interface.
type Dashboard struct {
	listener  net.Listener
	token     string
	cache     *cache.Cache
	refresher *refresher
}

// Listen checks that the API server answers, and opens the port. The caller must call Serve, which closes it.
func Listen(ctx context.Context, o Options) (*Dashboard, error) {
	objects := cache.New(o.Source, o.Gatherer.Namespace)
	if err := objects.Ping(ctx); err != nil {
		return nil, fmt.Errorf("reach the API server: %w", err)
	}
	listener, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: int(o.Port)})
	if err != nil {
		return nil, fmt.Errorf("open the dashboard's port: %w", err)
	}
	return &Dashboard{listener: listener, token: rand.Text(), cache: objects, refresher: newRefresher(objects, o)}, nil
}

// URL is the secret address of the page. The token is in its fragment, which a browser never sends to a server.
func (d *Dashboard) URL() string {
	return fmt.Sprintf("http://%s/#token=%s", d.listener.Addr(), d.token)
}

// Serve runs until ctx ends.
func (d *Dashboard) Serve(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	server := &http.Server{Handler: newHandler(d.token, d.refresher), ReadTimeout: 30 * time.Second, ReadHeaderTimeout: 10 * time.Second}
	running.Go(func() { d.cache.Run(ctx) })
	running.Go(func() { d.refresher.run(ctx) })
	running.Go(func() {
		<-ctx.Done()
		server.Close()
	})
	if err := server.Serve(d.listener); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve the dashboard: %w", err)
	}
	return nil
}
