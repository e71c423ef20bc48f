package localtest

import (
	"slices"

	"golang.org/x/sys/unix"
)

// User has a mapping open, as the queue of the node plugin does.
type User struct {
	host    *Host
	mapping *mapping
}

// Offered returns the UUIDs of the mappings that a plugin would use.
func (h *Host) Offered() []string {
	return h.uuids(func(m *mapping) bool { return !m.deferred && m.size > 0 })
}

// Writers returns the UUIDs of the mappings through which a write can reach a device.
func (h *Host) Writers(device string) []string {
	return h.uuids(func(m *mapping) bool { return m.below == device })
}

func (h *Host) uuids(matches func(*mapping) bool) (all []string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, m := range h.mappings {
		if m.uuid != "" && matches(m) {
			all = append(all, m.uuid)
		}
	}
	slices.Sort(all)
	return all
}

// Open opens the mapping with this UUID.
func (h *Host) Open(uuid string) (*User, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, m := range h.mappings {
		if m.uuid == uuid {
			m.users++
			return &User{h, m}, nil
		}
	}
	return nil, unix.ENXIO
}

// Close waits for the writes in flight.
func (u *User) Close() error {
	return u.host.locked(func() error {
		u.host.complete(u.mapping)
		u.mapping.users--
		return nil
	})
}

func (u *User) leadsToDeadEnd() bool {
	_, below := u.host.at(u.mapping.below)
	return below != nil && below.deadEnd
}

// Send begins a write, which stays in flight until Complete.
func (u *User) Send(data string) error {
	return u.host.locked(func() error {
		if u.mapping.below == "" || u.leadsToDeadEnd() {
			return unix.EIO
		}
		u.mapping.inFlight = append(u.mapping.inFlight, data)
		return nil
	})
}

// Flush succeeds on the target error, as the kernel's does.
func (u *User) Flush() error {
	return u.host.locked(func() error {
		if u.leadsToDeadEnd() {
			return unix.EIO
		}
		return nil
	})
}

// InFlight reports whether Complete has something to do.
func (h *Host) InFlight() bool {
	return len(h.uuids(func(m *mapping) bool { return len(m.inFlight) > 0 })) > 0
}

// Complete lets all writes in flight land.
func (h *Host) Complete() {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, m := range h.mappings {
		h.complete(m)
	}
}

func (h *Host) complete(m *mapping) {
	h.landed[m.below] = append(h.landed[m.below], m.inFlight...)
	m.inFlight = nil
}

// Writes returns what has landed on a device, in that order.
func (h *Host) Writes(device string) []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.landed[device])
}
