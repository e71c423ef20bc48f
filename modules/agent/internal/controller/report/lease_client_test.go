package report

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// balancer stands for one address before several API servers. When the first server has lost
// its power, its connections stay open and get no answer, and new connections reach another server.
type balancer struct {
	net.Listener
	firstIsDown atomic.Bool
	// dropped is called when a client has sent something to the first server after that.
	dropped func()
}

func (b *balancer) Accept() (net.Conn, error) {
	conn, err := b.Listener.Accept()
	if err != nil || b.firstIsDown.Load() {
		return conn, err
	}
	return firstServerConn{conn, b}, nil
}

type firstServerConn struct {
	net.Conn
	balancer *balancer
}

func (c firstServerConn) Read(data []byte) (int, error) {
	for {
		n, err := c.Conn.Read(data)
		if err != nil || !c.balancer.firstIsDown.Load() {
			return n, err
		}
		c.balancer.dropped()
	}
}

func TestTheRenewalAfterAFailedOneReachesAnotherAPIServer(t *testing.T) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if _, err := io.WriteString(w, `{"apiVersion": "coordination.k8s.io/v1", "kind": "Lease"}`); err != nil {
			t.Error(err)
		}
	}))
	unanswered, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	address := &balancer{Listener: server.Listener, dropped: giveUp}
	server.Listener = address
	server.EnableHTTP2 = true
	server.TLS = &tls.Config{NextProtos: []string{"h2", "http/1.1"}}
	server.StartTLS()
	defer server.Close()

	config := &rest.Config{Host: server.URL}
	config.CAData = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	mapper := meta.NewDefaultRESTMapper(nil)
	mapper.Add(coordinationv1.SchemeGroupVersion.WithKind("Lease"), meta.RESTScopeNamespace)
	leases, err := NewLeaseClient(config, client.Options{Mapper: mapper})
	if err != nil {
		t.Fatal(err)
	}
	h := &Heartbeat{Client: leases, NodeName: node, Namespace: "distort-system"}
	if err := h.Renew(t.Context()); err != nil {
		t.Fatal(err)
	}

	address.firstIsDown.Store(true)
	if err := h.Renew(unanswered); !errors.Is(err, context.Canceled) {
		t.Fatalf("the renewal at the silent server: %v", err)
	}
	if err := h.Renew(t.Context()); err != nil {
		t.Errorf("the next renewal: %v", err)
	}
}

// For some seconds, the cluster's address also sends new connections to the server that is gone.
func TestALeaseOutlastsTwoRenewalsThatTimeOut(t *testing.T) {
	third := v1alpha1.LeaseRenewSeconds*time.Second + 2*(renewTimeout+retryPeriod)
	if third >= v1alpha1.LeaseStaleSeconds*time.Second {
		t.Errorf("the third attempt begins %s after the last renewal", third)
	}
}
