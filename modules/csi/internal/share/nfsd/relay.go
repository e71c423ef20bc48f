package nfsd

import (
	"context"
	"net"
	"strconv"

	"github.com/distort-io/distort/modules/csi/internal/share/throttle"
)

// relayedPort is where nfsd listens while a relay has its usual port. It is always blocked, except on loopback.
const relayedPort = 2050

// startRelay returns what closes the relay and its connections.
func startRelay(ctx context.Context, writes *throttle.Limiter) (stop func(), _ error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", ":"+strconv.Itoa(port))
	if err != nil {
		return nil, err
	}
	relay := throttle.Relay{Limiter: writes, Dial: func(ctx context.Context) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", "127.0.0.1:"+strconv.Itoa(relayedPort))
	}}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx)) // nfsd may outlast ctx
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		relay.Serve(ctx, listener)
	}()
	return func() {
		cancel()
		<-ended
	}, nil
}
