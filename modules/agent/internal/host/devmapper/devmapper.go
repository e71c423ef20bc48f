// Package devmapper reads the kernel's device-mapper devices from sysfs and changes them,
// without starting a program.
package devmapper

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

// Device is an active mapping.
type Device struct {
	// Path is its node, such as /dev/dm-3.
	Path string
	// UUID is "LVM-" and the UUIDs of group and volume for a logical volume.
	UUID      string
	SizeBytes int64
	// Suspended is true while its I/O is held back.
	Suspended bool
	// Below are the kernel names of the devices that it maps to.
	Below []string
}

// Host is the device mapper of a node. It is safe for concurrent use.
type Host struct {
	// Sys and Dev are where sysfs and devtmpfs are mounted.
	Sys, Dev string

	mu sync.Mutex
	// nodes has the kernel name that each mapping had when it was last seen.
	nodes map[string]string
}

// Lookup returns the mapping with this name; false if there is none.
func (h *Host) Lookup(name string) (Device, bool, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if node, known := h.nodes[name]; known {
		if d, found, err := h.read(node, name); found || err != nil {
			return d, found, err
		}
	}
	// The node that LVM has made for a new mapping saves reading the names of all others.
	if made := new(unix.Stat_t); unix.Stat(filepath.Join(h.Dev, "mapper", name), made) == nil {
		if d, found, err := h.read(fmt.Sprint("dm-", unix.Minor(made.Rdev)), name); found || err != nil {
			return d, found, err
		}
	}
	if err := h.scan(); err != nil {
		return Device{}, false, err
	}
	if node, known := h.nodes[name]; known {
		return h.read(node, name)
	}
	return Device{}, false, nil
}

// Names returns those of the mappings that have this prefix.
func (h *Host) Names(prefix string) ([]string, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	err := h.scan()
	return slices.DeleteFunc(slices.Collect(maps.Keys(h.nodes)), func(name string) bool { return !strings.HasPrefix(name, prefix) }), err
}

// scan reads the names of all mappings. The caller holds h.mu.
func (h *Host) scan() error {
	files, err := filepath.Glob(filepath.Join(h.Sys, "block", "dm-*"))
	if err != nil {
		return err
	}
	h.nodes = map[string]string{}
	for _, dir := range files {
		if text, err := os.ReadFile(filepath.Join(dir, "dm", "name")); err == nil { // else it was just removed
			h.nodes[strings.TrimSpace(string(text))] = filepath.Base(dir)
		}
	}
	return nil
}

func (h *Host) read(node, name string) (Device, bool, error) {
	dir := filepath.Join(h.Sys, "block", node)
	var errs []error
	attribute := func(path string) string {
		text, err := os.ReadFile(filepath.Join(dir, path))
		errs = append(errs, err)
		return strings.TrimSpace(string(text))
	}
	d := Device{Path: filepath.Join(h.Dev, node), UUID: attribute("dm/uuid"), Suspended: attribute("dm/suspended") == "1"}
	sectors, bad := strconv.ParseInt(attribute("size"), 10, 64)
	below, err := os.ReadDir(filepath.Join(dir, "slaves"))
	// The name comes last: it shows that the kernel has not given the node to another mapping.
	same := attribute("dm/name") == name
	switch err := errors.Join(append(errs, bad, err)...); {
	case errors.Is(err, fs.ErrNotExist), err == nil && !same:
		return Device{}, false, nil
	case err != nil:
		return Device{}, false, fmt.Errorf("read device-mapper device %s: %w", name, err)
	}
	d.SizeBytes = sectors * 512
	for _, entry := range below {
		d.Below = append(d.Below, entry.Name())
	}
	return d, true, nil
}

// Holds reports whether a mapping is on the block device with this kernel name. Nothing else can
// mount or claim the device then.
func (h *Host) Holds(device string) bool {
	holders, _ := filepath.Glob(filepath.Join(h.Sys, "block", device, "holders", "dm-*")) // the pattern is valid
	if len(holders) == 0 {                                                                // it may be a partition
		holders, _ = filepath.Glob(filepath.Join(h.Sys, "class", "block", device, "holders", "dm-*"))
	}
	return len(holders) > 0
}

// Loaded reports whether the kernel has a module, such as dm_thin_pool.
func (h *Host) Loaded(module string) bool {
	_, err := os.Stat(filepath.Join(h.Sys, "module", module))
	return err == nil
}
