// Package systemdtest has a service manager in memory.
package systemdtest

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/systemd"
)

// Manager keeps the first unit of each name, as systemd does.
type Manager struct {
	// Refusals is how many requests fail before one succeeds.
	Refusals int
	// ShutsDown is set if the host is shutting down.
	ShutsDown bool
	// Timeout is the default time from SIGTERM to SIGKILL.
	Timeout time.Duration

	mu    sync.Mutex
	units map[string]systemd.ShutdownUnit
}

// Stopping does what systemd.Dir does.
func (m *Manager) Stopping(context.Context) (bool, error) { return m.ShutsDown, nil }

// StopTimeout does what systemd.Dir does.
func (m *Manager) StopTimeout(context.Context) (time.Duration, error) { return m.Timeout, nil }

// Ensure does what systemd.Dir does.
func (m *Manager) Ensure(_ context.Context, unit systemd.ShutdownUnit) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.Refusals > 0 {
		m.Refusals--
		return errors.New("the manager is reloading")
	}
	if m.units == nil {
		m.units = map[string]systemd.ShutdownUnit{}
	}
	if _, exists := m.units[unit.Name]; !exists {
		m.units[unit.Name] = unit
	}
	return nil
}

// Unit returns the unit with that name, and whether there is one.
func (m *Manager) Unit(name string) (systemd.ShutdownUnit, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	unit, exists := m.units[name]
	return unit, exists
}
