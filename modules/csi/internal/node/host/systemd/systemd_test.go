package systemd_test

import (
	"context"
	"errors"
	"net"
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/node/host/systemd"
)

var unit = systemd.ShutdownUnit{Name: "test.service", Command: []string{"/bin/true"}}

func TestAHostWithoutTheSocketHasNoSystemd(t *testing.T) {
	if err := systemd.Dir(t.TempDir()).Ensure(t.Context(), unit); !errors.Is(err, systemd.ErrAbsent) {
		t.Errorf("got %v, want %v", err, systemd.ErrAbsent)
	}
}

func TestARequestThatIsNotAnsweredEndsWithItsContext(t *testing.T) {
	t.Chdir(t.TempDir()) // the path of a socket must be short
	listener, err := net.Listen("unix", "private")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error)
	go func() { ended <- systemd.Dir(".").Ensure(ctx, unit) }()
	conn, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	cancel()
	if err := <-ended; err == nil || errors.Is(err, systemd.ErrAbsent) {
		t.Errorf("got %v, want an error that is tried again", err)
	}
}
