// Package localtest has the mappings of local devices in memory, with the I/O that passes them.
package localtest

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/agent/internal/export/local"
	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
)

// Host stands in for the device mapper. It is safe for concurrent use.
type Host struct {
	mu       sync.Mutex
	sizes    map[string]int64
	mappings map[string]*mapping
	landed   map[string][]string
}

var _ local.Mapper = (*Host)(nil)

type mapping struct {
	node, uuid string
	// below is the node that it leads to. It is empty for a dead end, and for the target error.
	below             string
	size              int64
	deadEnd, deferred bool
	users             int
	inFlight          []string
}

// New returns a host whose block devices have these sizes.
func New(sizes map[string]int64) *Host {
	return &Host{sizes: maps.Clone(sizes), mappings: map[string]*mapping{}, landed: map[string][]string{}}
}

// locked ends each call as the kernel does, by removing the mappings that only waited to be closed.
func (h *Host) locked(do func() error) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	err := do()
	for before := -1; before != len(h.mappings); {
		before = len(h.mappings)
		maps.DeleteFunc(h.mappings, func(_ string, m *mapping) bool { return m.deferred && !h.inUse(m) })
	}
	return err
}

func (h *Host) inUse(m *mapping) bool {
	for _, other := range h.mappings {
		if other.below == m.node {
			return true
		}
	}
	return m.users > 0
}

func (h *Host) at(node string) (name string, _ *mapping) {
	for name, m := range h.mappings {
		if filepath.Base(m.node) == filepath.Base(node) {
			return name, m
		}
	}
	return "", nil
}

// Loaded implements local.Mapper.
func (*Host) Loaded(string) bool { return true }

// TimesOut implements local.Mapper.
func (*Host) TimesOut(device string) bool { return strings.HasPrefix(device, "/dev/nvme") }

// Names implements local.Mapper.
func (h *Host) Names(prefix string) ([]string, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(h.mappings)), func(name string) bool { return !strings.HasPrefix(name, prefix) }), nil
}

// Lookup implements local.Mapper. Like sysfs, it does not show a mapping without a table.
func (h *Host) Lookup(name string) (devmapper.Device, bool, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	m := h.mappings[name]
	if m == nil || m.size == 0 {
		return devmapper.Device{}, false, nil
	}
	d := devmapper.Device{Path: m.node, UUID: m.uuid, SizeBytes: m.size}
	if m.below != "" {
		d.Below = []string{filepath.Base(m.below)}
	}
	return d, true, nil
}

// Find implements local.Mapper.
func (h *Host) Find(name string) (devmapper.Device, bool, error) { return h.Lookup(name) }

// NameOf implements local.Mapper.
func (h *Host) NameOf(device string) string {
	h.mu.Lock()
	defer h.mu.Unlock()
	name, _ := h.at(device)
	return name
}

// SizeOf implements local.Mapper.
func (h *Host) SizeOf(device string) (int64, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if size, exists := h.sizes[device]; exists {
		return size, nil
	}
	return 0, unix.ENOENT
}

// Resize expands a block device.
func (h *Host) Resize(device string, size int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.sizes[device] = size
}

// Create implements local.Mapper. It takes the lowest free number, as the kernel does.
func (h *Host) Create(name, uuid string) error {
	return h.locked(func() error { return h.create(name, &mapping{uuid: uuid}) })
}

func (h *Host) create(name string, m *mapping) error {
	if h.mappings[name] != nil {
		return unix.EBUSY
	}
	for minor := 0; m.node == ""; minor++ {
		node := fmt.Sprint("/dev/dm-", minor)
		if _, taken := h.at(node); taken == nil {
			m.node = node
		}
	}
	h.mappings[name] = m
	return nil
}

// Forward implements local.Mapper. The writes in flight land first.
func (h *Host) Forward(name, device string, size int64) error {
	return h.locked(func() error {
		m := h.mappings[name]
		if m == nil {
			return unix.ENXIO
		}
		h.complete(m)
		m.below, m.size = device, size
		return nil
	})
}

// Fail implements local.Mapper.
func (h *Host) Fail(name string, size int64) error { return h.Forward(name, "", size) }

// WithDeadEnd implements local.Mapper.
func (h *Host) WithDeadEnd(name, _ string, size int64, use func(node string) error) error {
	end := &mapping{deadEnd: true, size: size}
	if err := h.locked(func() error { return h.create(name, end) }); err != nil {
		return err
	}
	defer h.RemoveWhenClosed(name) //nolint:errcheck // it never fails
	return use(end.node)
}

// RemoveWhenClosed implements local.Mapper.
func (h *Host) RemoveWhenClosed(name string) error {
	return h.locked(func() error {
		if m := h.mappings[name]; m != nil {
			m.deferred = true
		}
		return nil
	})
}

// String is equal for two hosts that behave alike.
func (h *Host) String() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(h.mappings)) {
		fmt.Fprintln(&text, name, *h.mappings[name])
	}
	return text.String()
}

// Scratch stands in for the loop devices below dead ends.
type Scratch struct{}

// Ensure implements local.Scratch.
func (Scratch) Ensure(string, int64, int64) (string, error) { return "/dev/loop0", nil }

// Remove implements local.Scratch.
func (Scratch) Remove(string) error { return nil }
