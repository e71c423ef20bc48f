package filesystemtest

import (
	"slices"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
)

// mountCopy is a mount in another mount namespace. It keeps its filesystem alive.
type mountCopy struct {
	filesystem.Mount
	// open: somebody has a file of it open, so detaching it ends nothing.
	open bool
}

// CopyMount gives another mount namespace a private copy of the mount at path.
func (h *Host) CopyMount(path string, withOpenFile bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.copies = append(h.copies, mountCopy{h.mounts[h.at(path)].Mount, withOpenFile})
}

// Copies counts the copies of mounts that still keep a filesystem alive.
func (h *Host) Copies() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.copies)
}

// RemoveMountpoint implements filesystem.Mounter.
func (h *Host) RemoveMountpoint(dir string) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if err := unix.Rmdir(dir); err != nil {
		return err
	}
	h.copies = slices.DeleteFunc(h.copies, func(c mountCopy) bool { return c.Path == dir && !c.open })
	return nil
}

// Shutdown implements filesystem.Mounter.
func (h *Host) Shutdown(dir string) error {
	h.mu.Lock()
	i, source := h.at(dir), ""
	if i >= 0 {
		source = h.mounts[i].Source
	}
	h.mu.Unlock()
	return h.count(source, func(m *Medium) { m.Shutdowns++ })
}

// Flush implements filesystem.Devices.
func (h *Host) Flush(path string) error { return h.count(path, func(m *Medium) { m.Flushes++ }) }

func (h *Host) count(path string, add func(*Medium)) error {
	device, found := h.Resolve(path)
	if !found {
		return unix.ENOENT
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	add(h.medium(device.Medium))
	return nil
}
