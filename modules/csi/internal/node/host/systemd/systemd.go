// Package systemd asks the host's service manager whether the host shuts down, and to run a command when it does.
package systemd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/godbus/dbus/v5"
)

// ErrAbsent means that the host does not run systemd.
var ErrAbsent = errors.New("the host does not run systemd")

const (
	managerService   = "org.freedesktop.systemd1"
	managerPath      = "/org/freedesktop/systemd1"
	managerInterface = managerService + ".Manager"
	getProperty      = "org.freedesktop.DBus.Properties.Get"
	startTransient   = managerInterface + ".StartTransientUnit"
	unitExists       = managerService + ".UnitExists"
)

// ShutdownUnit is a service that does nothing until systemd stops it at a shutdown.
type ShutdownUnit struct {
	Name, Description string
	// Command is a program of the host with its arguments. Its failure is ignored.
	Command []string
	// Timeout is how long the command may hold up the shutdown.
	Timeout time.Duration
	// StopsAfter are the units that have stopped when the command begins. StopsBefore are those that stay until it ends.
	StopsAfter, StopsBefore []string
}

// Dir is where the host's /run/systemd is mounted. It has the manager's own socket, which needs neither a D-Bus daemon nor logind.
type Dir string

func (d Dir) connect(ctx context.Context) (*dbus.Conn, error) {
	socket := filepath.Join(string(d), "private")
	if _, err := os.Stat(socket); errors.Is(err, fs.ErrNotExist) {
		return nil, ErrAbsent
	}
	conn, err := dbus.Dial("unix:path="+dbus.EscapeBusAddressValue(socket), dbus.WithContext(ctx))
	if err != nil {
		return nil, fmt.Errorf("connect to systemd: %w", err)
	}
	if err := conn.Auth([]dbus.Auth{dbus.AuthExternal(strconv.Itoa(os.Getuid()))}); err != nil {
		conn.Close()
		return nil, fmt.Errorf("authenticate at %s: %w", socket, err)
	}
	return conn, nil
}

// Stopping reports whether systemd is shutting the host down.
func (d Dir) Stopping(ctx context.Context) (bool, error) {
	state, err := readProperty[string](ctx, d, "SystemState")
	return state == "stopping", err
}

// StopTimeout returns how long after SIGTERM systemd kills a unit that has no timeout of its own.
func (d Dir) StopTimeout(ctx context.Context) (time.Duration, error) {
	microseconds, err := readProperty[uint64](ctx, d, "DefaultTimeoutStopUSec")
	const longest = math.MaxInt64 / uint64(time.Microsecond) // infinity is the largest uint64
	return time.Duration(min(microseconds, longest)) * time.Microsecond, err
}

func readProperty[T string | uint64](ctx context.Context, d Dir, name string) (T, error) {
	var value T
	conn, err := d.connect(ctx)
	if err != nil {
		return value, err
	}
	defer conn.Close()
	call := conn.Object(managerService, managerPath).CallWithContext(ctx, getProperty, 0, managerInterface, name)
	if err := call.Store(&value); err != nil {
		return value, fmt.Errorf("read %s of systemd: %w", name, err)
	}
	return value, nil
}

// Ensure starts the unit, unless systemd has one of that name. The unit lasts until the host shuts down.
func (d Dir) Ensure(ctx context.Context, unit ShutdownUnit) error {
	conn, err := d.connect(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	// The mode "fail" leaves the jobs of a shutdown alone that has begun already.
	call := conn.Object(managerService, managerPath).CallWithContext(ctx, startTransient, 0, unit.Name, "fail", unit.properties(), []auxiliaryUnit{})
	var refusal dbus.Error
	if errors.As(call.Err, &refusal) && refusal.Name == unitExists {
		return nil
	}
	if call.Err != nil {
		return fmt.Errorf("start unit %s: %w", unit.Name, call.Err)
	}
	return nil
}

// These are the structures of StartTransientUnit in org.freedesktop.systemd1(5).
type (
	property struct {
		Name  string
		Value dbus.Variant
	}
	auxiliaryUnit struct {
		Name       string
		Properties []property
	}
	command struct {
		Path          string
		Args          []string
		IgnoreFailure bool
	}
)

func (u ShutdownUnit) properties() []property {
	return []property{
		{"Description", dbus.MakeVariant(u.Description)},
		{"Type", dbus.MakeVariant("oneshot")},
		{"RemainAfterExit", dbus.MakeVariant(true)},
		{"ExecStop", dbus.MakeVariant([]command{{Path: u.Command[0], Args: u.Command, IgnoreFailure: true}})},
		{"TimeoutStopUSec", dbus.MakeVariant(uint64(u.Timeout.Microseconds()))},
		// systemd stops units in the reverse of their order.
		{"Before", dbus.MakeVariant(u.StopsAfter)},
		{"After", dbus.MakeVariant(u.StopsBefore)},
		// Only a shutdown stops the unit.
		{"RefuseManualStop", dbus.MakeVariant(true)},
		{"IgnoreOnIsolate", dbus.MakeVariant(true)},
		// systemd does not wait for a process that the command has left behind in I/O that cannot be interrupted.
		{"KillMode", dbus.MakeVariant("process")},
	}
}
