package lab

import (
	"fmt"
	"net"
	"os"
	"path/filepath"

	"github.com/distort-io/distort/e2e/internal/lab/process"
)

// listenerFD is the first descriptor after standard error.
const listenerFD = 3

// StartHelper runs a hidden command of this program in the lab's network, until the lab
// goes. It inherits a socket that listens on the host's own loopback, at that address.
func (l *Lab) StartHelper(command string, args ...string) (id process.Identity, address string, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("start the %s: %w", command, err)
		}
	}()
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return id, "", err
	}
	defer listener.Close()
	file, err := listener.File()
	if err != nil {
		return id, "", err
	}
	defer file.Close()
	self, err := os.Executable()
	if err != nil {
		return id, "", err
	}
	err = l.namespace.Do(func() (err error) {
		id, err = l.table.Start(filepath.Join(l.LogDir(), command+".log"), []*os.File{file}, self, append([]string{command}, args...)...)
		return err
	})
	return id, listener.Addr().String(), err
}

// Inherited is the socket of a helper.
func Inherited() (net.Listener, error) {
	listener, err := net.FileListener(os.NewFile(listenerFD, "listener"))
	if err != nil {
		return nil, fmt.Errorf("no listener was passed on: %w", err)
	}
	return listener, nil
}
