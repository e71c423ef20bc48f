// Package looptest has the loop devices of a host in memory.
package looptest

import (
	"fmt"
	"slices"
	"sync"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/loop"
)

const major = 7

// Host stands in for loop.Linux. The zero value has no devices.
type Host struct {
	// Fault, when set, is asked before ("attach loop", "refresh loop", "detach loop") and, with
	// " done" added, after each effect. An error is the call's answer.
	Fault func(op string) error

	mu      sync.Mutex
	devices []device
}

type device struct {
	loop.Device
	owner     string
	refreshes int
}

// Attach takes the lowest free number, as the kernel does.
func (h *Host) Attach(owner string, backing blockdev.Number) (loop.Device, error) {
	d := device{owner: owner, Device: loop.Device{Number: blockdev.Number{Major: major}, Backing: backing}}
	err := h.around("attach loop", func() {
		for h.index(d.Number) >= 0 {
			d.Number.Minor++
		}
		d.Path = fmt.Sprintf("/dev/loop%d", d.Number.Minor)
		h.devices = append(h.devices, d)
	})
	return d.Device, err
}

// List returns the devices of an owner.
func (h *Host) List(owner string) ([]loop.Device, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	var found []loop.Device
	for _, d := range h.devices {
		if d.owner == owner {
			found = append(found, d.Device)
		}
	}
	return found, nil
}

// Refresh is counted.
func (h *Host) Refresh(d loop.Device) error {
	return h.around("refresh loop", func() { h.devices[h.index(d.Number)].refreshes++ })
}

// Refreshes reports how often the device was refreshed.
func (h *Host) Refreshes(d loop.Device) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.devices[h.index(d.Number)].refreshes
}

// Detach removes the device, if it exists.
func (h *Host) Detach(d loop.Device) error {
	return h.around("detach loop", func() {
		h.devices = slices.DeleteFunc(h.devices, func(other device) bool { return other.Number == d.Number })
	})
}

// Resolve finds the device at a path.
func (h *Host) Resolve(path string) (loop.Device, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, d := range h.devices {
		if d.Path == path {
			return d.Device, true
		}
	}
	return loop.Device{}, false
}

func (h *Host) index(number blockdev.Number) int {
	return slices.IndexFunc(h.devices, func(d device) bool { return d.Number == number })
}

func (h *Host) around(op string, effect func()) error {
	if h.Fault != nil {
		if err := h.Fault(op); err != nil {
			return err
		}
	}
	h.mu.Lock()
	effect()
	h.mu.Unlock()
	if h.Fault != nil {
		return h.Fault(op + " done")
	}
	return nil
}
