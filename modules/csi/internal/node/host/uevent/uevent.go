// Package uevent receives the kernel's events about devices. The kernel filters them, so others cost nothing.
package uevent

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// Socket gets the events that begin with one of some texts, such as "add@/devices/virtual/block/".
type Socket struct {
	file *os.File
	raw  syscall.RawConn
}

// Listen opens a socket.
func Listen(prefixes ...string) (*Socket, error) {
	const kernelGroup = 1
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, unix.NETLINK_KOBJECT_UEVENT)
	if err != nil {
		return nil, fmt.Errorf("open a socket for uevents: %w", err)
	}
	s, err := filtered(fd, prefixes)
	if err == nil {
		err = unix.Bind(fd, &unix.SockaddrNetlink{Family: unix.AF_NETLINK, Groups: kernelGroup})
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("listen for uevents: %w", err), s.Close())
	}
	return s, nil
}

func filtered(fd int, prefixes []string) (_ *Socket, err error) {
	var program []unix.SockFilter
	for _, prefix := range prefixes {
		for i := range len(prefix) {
			toNextPrefix := uint8(2*(len(prefix)-i) - 1)
			program = append(program,
				unix.SockFilter{Code: unix.BPF_LD | unix.BPF_B | unix.BPF_ABS, K: uint32(i)},
				unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: uint32(prefix[i]), Jf: toNextPrefix})
		}
		program = append(program, unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: math.MaxUint32})
	}
	program = append(program, unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K})
	s := &Socket{file: os.NewFile(uintptr(fd), "uevents")}
	if s.raw, err = s.file.SyscallConn(); err != nil {
		return s, err
	}
	return s, unix.SetsockoptSockFprog(fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: uint16(len(program)), Filter: &program[0]})
}

// Happened reports whether there may have been an event since the last call. It does not wait.
func (s *Socket) Happened() bool {
	happened := true
	_ = s.raw.Control(func(fd uintptr) { happened = drain(fd) }) // a closed socket misses events
	return happened
}

// Watch calls changed after each batch of events, until ctx ends. It then closes the socket.
func (s *Socket) Watch(ctx context.Context, changed func()) {
	defer context.AfterFunc(ctx, func() { _ = s.Close() })()
	for s.raw.Read(drain) == nil {
		changed()
	}
}

// Close closes the socket.
func (s *Socket) Close() error { return s.file.Close() }

// drain counts an error as an event: the kernel reports one after it has dropped some.
func drain(fd uintptr) (some bool) {
	for ; ; some = true {
		var discarded [1]byte
		switch _, err := unix.Read(int(fd), discarded[:]); {
		case errors.Is(err, unix.EAGAIN):
			return some
		case err != nil && !errors.Is(err, unix.ENOBUFS):
			return true
		}
	}
}
