package lab

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/network"
)

// captureBuffer holds all frames of a capture, so that none is lost to a slow reader.
const captureBuffer = 256 << 20

// Capture returns the frames that pass a guest's port of the bridge while during runs, one after the other.
func (l *Lab) Capture(name string, during func()) ([]byte, error) {
	node, err := layout.FindIn(l.Nodes(), name)
	if err != nil {
		return nil, err
	}
	const everyProtocol = unix.ETH_P_ALL << 8 // in the network's byte order
	socket := -1
	defer func() { unix.Close(socket) }()
	err = l.namespace.Do(func() error {
		tap, err := net.InterfaceByName(network.Tap(node.Number))
		if err != nil {
			return err
		}
		if socket, err = unix.Socket(unix.AF_PACKET, unix.SOCK_RAW|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0); err != nil {
			return os.NewSyscallError("socket", err)
		}
		return errors.Join(unix.SetsockoptInt(socket, unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, captureBuffer),
			unix.Bind(socket, &unix.SockaddrLinklayer{Protocol: everyProtocol, Ifindex: tap.Index}))
	})
	if err != nil {
		return nil, fmt.Errorf("capture at guest %s: %w", name, err)
	}
	during()
	var frames []byte
	frame := make([]byte, 1<<17)
	for {
		n, err := unix.Read(socket, frame)
		if errors.Is(err, unix.EAGAIN) {
			break
		} else if err != nil {
			return nil, fmt.Errorf("capture at guest %s: %w", name, err)
		}
		frames = append(frames, frame[:n]...)
	}
	counts, err := unix.GetsockoptTpacketStats(socket, unix.SOL_PACKET, unix.PACKET_STATISTICS)
	if err == nil && counts.Drops > 0 {
		err = fmt.Errorf("capture at guest %s: %d frames were dropped", name, counts.Drops)
	}
	return frames, err
}

// Listen listens on a TCP port of the host in the lab's network.
func (l *Lab) Listen(ctx context.Context, port int) (listener net.Listener, err error) {
	err = l.namespace.Do(func() error {
		listener, err = (&net.ListenConfig{}).Listen(ctx, "tcp", net.JoinHostPort(layout.HostAddress, strconv.Itoa(port)))
		return err
	})
	return listener, err
}
