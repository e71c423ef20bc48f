package rpc

import (
	"errors"
	"net"
	"testing"
)

// A connection can end after a caller took it and before the request is written.
// Such a request may go to the next process.
func TestARequestOnAnEndedConnectionIsNotSent(t *testing.T) {
	ours, theirs := net.Pipe()
	c := newConn(ours)
	if err := theirs.Close(); err != nil {
		t.Fatal(err)
	}
	<-c.ended
	if x, err := c.send(t.Context(), "spdk_get_version", nil); x != nil || !errors.Is(err, errNotSent) {
		t.Errorf("call %+v, error %v, want %v", x, err, errNotSent)
	}
}
