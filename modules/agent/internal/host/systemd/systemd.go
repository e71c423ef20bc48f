// Package systemd asks the host's service manager whether the host shuts down.
package systemd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"github.com/godbus/dbus/v5"
)

const service = "org.freedesktop.systemd1"

// Dir is where the host's /run/systemd is mounted. It has the manager's own socket, which needs no D-Bus daemon.
type Dir string

// Stopping reports whether systemd is shutting the host down. It returns false if the host does not run systemd.
func (d Dir) Stopping(ctx context.Context) (bool, error) {
	socket := filepath.Join(string(d), "private")
	if _, err := os.Stat(socket); errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	conn, err := dbus.Dial("unix:path="+dbus.EscapeBusAddressValue(socket), dbus.WithContext(ctx))
	if err != nil {
		return false, fmt.Errorf("connect to systemd: %w", err)
	}
	defer conn.Close()
	if err := conn.Auth([]dbus.Auth{dbus.AuthExternal(strconv.Itoa(os.Getuid()))}); err != nil {
		return false, fmt.Errorf("authenticate at %s: %w", socket, err)
	}
	var state string
	manager := conn.Object(service, "/org/freedesktop/systemd1")
	if err := manager.CallWithContext(ctx, "org.freedesktop.DBus.Properties.Get", 0, service+".Manager", "SystemState").Store(&state); err != nil {
		return false, fmt.Errorf("read the state of systemd: %w", err)
	}
	return state == "stopping", nil
}
