package guestexec

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
)

// Socket is an address as the guest sees it, in the terms of net.Dial.
type Socket struct {
	Network string `json:"network"`
	Address string `json:"address"`
}

// Dial returns a connection to a socket of the guest. That it could not
// be made is seen at the first read; the connection ends with ctx.
func (c *Client) Dial(ctx context.Context, network, address string) net.Conn {
	near, far := net.Pipe()
	go func() {
		defer far.Close()
		_, _ = c.Run(ctx, Request{Socket: &Socket{Network: network, Address: address}}, Streams{In: far, Out: far})
	}()
	return near
}

// join passes the client's input to a socket and its answers back, until one of them ends.
func join(socket Socket, conn net.Conn, frames *writer) error {
	if socket.Network == "unix" {
		// An address has space for a path of 107 bytes only (unix(7)), and kubelet's are longer.
		dir, err := os.Open(filepath.Dir(socket.Address))
		if err != nil {
			return err
		}
		defer dir.Close()
		socket.Address = fmt.Sprintf("/proc/self/fd/%d/%s", dir.Fd(), filepath.Base(socket.Address))
	}
	peer, err := net.Dial(socket.Network, socket.Address)
	if err != nil {
		return err
	}
	defer peer.Close()
	go feed(conn, peer, func() {})
	_, err = io.Copy(stream{frames, kindStdout}, peer)
	return err
}
