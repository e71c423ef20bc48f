package devmapper

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

const sectorSize = 512

// Find is Lookup by asking the kernel, which is cheap for a mapping that does not exist too.
// It is only for mappings that Map has created, and must not run beside a Map of the same one.
func (h *Host) Find(name string) (Device, bool, error) {
	status, err := h.request(unix.DM_DEV_STATUS, name, unix.DmIoctl{}, nil)
	if errors.Is(err, unix.ENXIO) || errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.ENODEV) {
		return Device{}, false, nil
	} else if err != nil {
		return Device{}, false, fmt.Errorf("find %s: %w", name, err)
	}
	if status.inactive { // a killed Map has left it, and sysfs would show its device as Below
		if err := h.ioctl(unix.DM_TABLE_CLEAR, name); err != nil {
			return Device{}, false, fmt.Errorf("clear the inactive table of %s: %w", name, err)
		}
	}
	return h.read(fmt.Sprint("dm-", unix.Minor(status.device)), name)
}

func (h *Host) attribute(device, path string) (string, error) {
	text, err := os.ReadFile(filepath.Join(h.Sys, "class", "block", filepath.Base(device), path))
	return strings.TrimSpace(string(text)), err
}

// NameOf returns the name of the mapping with this node, or "" for any other device.
func (h *Host) NameOf(device string) string {
	name, _ := h.attribute(device, "dm/name")
	return name
}

// Below returns the node of the one device that a mapping is on, or "".
func (h *Host) Below(device string) string {
	if below, _ := os.ReadDir(filepath.Join(h.Sys, "block", filepath.Base(device), "slaves")); len(below) == 1 {
		return filepath.Join(h.Dev, below[0].Name())
	}
	return ""
}

// SizeOf returns that of any block device, in bytes.
func (h *Host) SizeOf(device string) (int64, error) {
	text, err := h.attribute(device, "size")
	if err != nil {
		return 0, err
	}
	sectors, err := strconv.ParseInt(text, 10, 64)
	return sectors * sectorSize, err
}

// Map has a mapping pass its I/O to a device, and creates it if necessary. Without a device it fails all I/O.
func (h *Host) Map(name, device string, size int64) error {
	// These flags keep udev's rules from reading it, also where those of the agent are not installed.
	const unread = 0x4e << 16
	spec, target, parameters := unix.DmTargetSpec{Length: uint64(size / sectorSize)}, "linear", device+" 0"
	if device == "" {
		target, parameters = "error", ""
	}
	copy(spec.Target_type[:], target)
	table, err := binary.Append(nil, binary.NativeEndian, spec)
	if err == nil {
		_, err = h.request(unix.DM_DEV_CREATE, name, unix.DmIoctl{}, nil)
	}
	// A signal interrupts the wait for the I/O in flight.
	for again := err == nil || errors.Is(err, unix.EBUSY); again; again = errors.Is(err, unix.EINTR) {
		if _, err = h.request(unix.DM_TABLE_LOAD, name, unix.DmIoctl{Target_count: 1}, append(table, parameters...)); err == nil {
			_, err = h.request(unix.DM_DEV_SUSPEND, name, unix.DmIoctl{Flags: unix.DM_SKIP_LOCKFS_FLAG, Event_nr: unread}, nil)
		}
	}
	if err != nil {
		return fmt.Errorf("give %s the table %q: %w", name, target+" "+parameters, err)
	}
	return nil
}
