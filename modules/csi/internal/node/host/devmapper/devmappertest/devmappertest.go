// Package devmappertest has the devices of the device mapper in memory.
package devmappertest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

const (
	major = 253
	// firstMinor leaves the lower numbers to the mappings of lukstest.
	firstMinor = 100
)

// Mapper stands in for devmapper.Linux. The zero value has no devices.
type Mapper struct {
	// Fault, when set, is asked before and, with " done" added, after each effect. An error is the call's answer.
	Fault func(op string) error
	// InUse, when set, reports whether a device is open. Its removal is then deferred.
	InUse func(blockdev.Number) bool

	mu       sync.Mutex
	devices  []devmapper.Device
	deferred []blockdev.Number
	// counted has the size over which a device counts writes. No I/O passes here, so all counts are zero.
	counted map[string]int64
	offers  map[string]devmapper.Offer
}

var _ devmapper.Mapper = (*Mapper)(nil)

// List implements devmapper.Mapper.
func (m *Mapper) List(prefix string) ([]devmapper.Device, error) {
	m.finishRemovals()
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(m.devices), func(d devmapper.Device) bool { return !strings.HasPrefix(d.Name, prefix) }), nil
}

// Survey implements devmapper.Mapper.
func (m *Mapper) Survey(prefixes ...string) (all devmapper.Devices, _ error) {
	for _, prefix := range prefixes {
		found, _ := m.List(prefix)
		all = append(all, found...)
	}
	return devmapper.Sorted(all), nil
}

func (m *Mapper) finishRemovals() {
	m.mu.Lock()
	closed := slices.Clone(m.deferred)
	m.mu.Unlock()
	if m.InUse != nil {
		closed = slices.DeleteFunc(closed, m.InUse)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.devices = slices.DeleteFunc(m.devices, func(d devmapper.Device) bool { return slices.Contains(closed, d.Number) })
	m.deferred = slices.DeleteFunc(m.deferred, func(n blockdev.Number) bool { return slices.Contains(closed, n) })
}

// Resolve finds the device at a path.
func (m *Mapper) Resolve(path string) (devmapper.Device, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if i := slices.IndexFunc(m.devices, func(d devmapper.Device) bool { return d.Path == path }); i >= 0 {
		return m.devices[i], true
	}
	return devmapper.Device{}, false
}

func (m *Mapper) around(op string, effect func() error) error {
	if m.Fault != nil {
		if err := m.Fault(op); err != nil {
			return err
		}
	}
	m.mu.Lock()
	err := effect()
	m.mu.Unlock()
	if err == nil && m.Fault != nil {
		return m.Fault(op + " done")
	}
	return err
}

func (m *Mapper) index(name string) int {
	return slices.IndexFunc(m.devices, func(d devmapper.Device) bool { return d.Name == name })
}

func (m *Mapper) change(op, name string, do func(*devmapper.Device)) error {
	return m.around(op, func() error {
		i := m.index(name)
		if i < 0 {
			return unix.ENXIO
		}
		m.devices[i].Parked = false
		do(&m.devices[i])
		return nil
	})
}

// Create implements devmapper.Mapper. It takes the lowest free number, as the kernel does.
func (m *Mapper) Create(name string) error {
	m.finishRemovals()
	return m.around("create device", func() error {
		if m.index(name) >= 0 {
			return unix.EBUSY
		}
		number := blockdev.Number{Major: major, Minor: firstMinor}
		for slices.ContainsFunc(m.devices, func(d devmapper.Device) bool { return d.Number == number }) {
			number.Minor++
		}
		delete(m.counted, name)
		m.devices = append(m.devices, devmapper.Device{Name: name, Number: number, Path: fmt.Sprint("/dev/dm-", number.Minor)})
		return nil
	})
}

// Load implements devmapper.Mapper.
func (m *Mapper) Load(name string, t devmapper.Table) error {
	var refused error
	err := m.change("load "+string(t.Target), name, func(d *devmapper.Device) {
		if paths(d.Target) > 0 && (t.Target == devmapper.Linear || t.Target == devmapper.Mirror) {
			refused = unix.EINVAL
			return
		}
		d.Table, d.FailedPaths, d.Queueing = t, 0, paths(t.Target) > 0
		d.LocalFailed = false
	})
	return cmp.Or(err, refused)
}

// SetQueueing implements devmapper.Mapper.
func (m *Mapper) SetQueueing(name string, on bool) error {
	return m.change(fmt.Sprint("queueing ", on), name, func(d *devmapper.Device) { d.Queueing = on })
}

// Reinstate implements devmapper.Mapper.
func (m *Mapper) Reinstate(d devmapper.Device) error {
	return m.change("reinstate", d.Name, func(d *devmapper.Device) { d.FailedPaths = 0 })
}

func paths(t devmapper.Target) int {
	return map[devmapper.Target]int{devmapper.Multipath: devmapper.Paths, devmapper.Gate: 1}[t]
}

// Hold implements devmapper.Mapper.
func (m *Mapper) Hold(d devmapper.Device) error { return m.FailPaths(d.Name, paths(d.Target)) }

// IsOpen implements devmapper.Mapper.
func (m *Mapper) IsOpen(n blockdev.Number) (bool, error) { return m.InUse != nil && m.InUse(n), nil }

// Activity implements devmapper.Mapper.
func (*Mapper) Activity(blockdev.Number) (devmapper.Activity, error) {
	return devmapper.Activity{}, nil
}

// Suspend implements devmapper.Mapper.
func (m *Mapper) Suspend(name string) error {
	return m.change("suspend", name, func(d *devmapper.Device) {
		d.Parked = d.FailedPaths == devmapper.Paths
		d.Suspended = !d.Parked
	})
}

// Park implements devmapper.Mapper.
func (m *Mapper) Park(name string) error {
	return m.change("park", name, func(d *devmapper.Device) { d.Parked = d.Spins() })
}

// Resume implements devmapper.Mapper.
func (m *Mapper) Resume(name string) (was bool, err error) {
	err = m.change("resume", name, func(d *devmapper.Device) { was, d.Suspended = d.Suspended, false })
	return was, err
}

// WritesInFlight implements devmapper.Mapper.
func (*Mapper) WritesInFlight(blockdev.Number) (int64, error) { return 0, nil }

// CountWrites implements devmapper.Mapper.
func (m *Mapper) CountWrites(d devmapper.Device) error {
	return m.change("count writes", d.Name, func(*devmapper.Device) {
		if m.counted == nil {
			m.counted = map[string]int64{}
		}
		m.counted[d.Name] = d.Size
	})
}

// Writes implements devmapper.Mapper.
func (m *Mapper) Writes(d devmapper.Device) (devmapper.Writes, error) {
	const area = 1 << 20
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.counted[d.Name] != d.Size {
		return devmapper.Writes{}, devmapper.ErrNotCounted
	}
	return devmapper.Writes{Area: area, Counts: make([]uint64, (d.Size+area-1)/area)}, nil
}

// ClearWrites implements devmapper.Mapper.
func (m *Mapper) ClearWrites(d devmapper.Device, _ int64) (int64, error) {
	_, err := m.Writes(d)
	return 0, err
}

// Watch implements devmapper.Mapper. It reports nothing, so a monitor notices changes at its next round.
func (*Mapper) Watch(ctx context.Context, _ func()) error {
	<-ctx.Done()
	return nil
}

// FailPaths is what I/O errors of the backing device do.
func (m *Mapper) FailPaths(name string, count int) error {
	return m.change("fail paths", name, func(d *devmapper.Device) {
		d.LocalFailed = d.Local != blockdev.Number{} // I/O reaches the other paths only then
		d.FailedPaths = count
	})
}

// Remove implements devmapper.Mapper.
func (m *Mapper) Remove(name string) error {
	return m.around("remove device", func() error {
		if i := m.index(name); i >= 0 {
			m.deferred = append(m.deferred, m.devices[i].Number)
		}
		return nil
	})
}
