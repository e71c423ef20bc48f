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
// It is only for mappings that this package has created, and must not run beside a change of the same one.
func (h *Host) Find(name string) (Device, bool, error) {
	status, err := h.request(unix.DM_DEV_STATUS, name, unix.DmIoctl{}, nil)
	if isAbsent(err) {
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
	if err := h.Create(name, ""); err != nil && !errors.Is(err, unix.EBUSY) {
		return err
	}
	if device == "" {
		return h.Fail(name, size)
	}
	return h.load(name, linear(device, 0, size))
}

// target is one line of a table. start and size are in bytes.
type target struct {
	kind, parameters string
	start, size      int64
}

// linear maps a range to the same range of a device.
func linear(device string, start, size int64) target {
	return target{kind: "linear", parameters: fmt.Sprint(device, " ", start/sectorSize), start: start, size: size}
}

func (t target) appendTo(table []byte) ([]byte, error) {
	const alignment = 8
	text := t.parameters + strings.Repeat("\x00", alignment-len(t.parameters)%alignment)
	spec := unix.DmTargetSpec{
		Sector_start: uint64(t.start / sectorSize), Length: uint64(t.size / sectorSize), Next: uint32(unix.SizeofDmTargetSpec + len(text)),
	}
	copy(spec.Target_type[:], t.kind)
	table, err := binary.Append(table, binary.NativeEndian, spec)
	return append(table, text...), err
}

// load replaces the table of a mapping, after the I/O in flight has ended.
func (h *Host) load(name string, targets ...target) (err error) {
	// These flags keep udev's rules from reading it, also where those of the agent are not installed.
	const unread = 0x4e << 16
	var table []byte
	for _, t := range targets {
		if table, err = t.appendTo(table); err != nil {
			return err
		}
	}
	// A signal interrupts the wait for the I/O in flight.
	for again := true; again; again = errors.Is(err, unix.EINTR) {
		if _, err = h.request(unix.DM_TABLE_LOAD, name, unix.DmIoctl{Target_count: uint32(len(targets))}, table); err == nil {
			_, err = h.request(unix.DM_DEV_SUSPEND, name, unix.DmIoctl{Flags: unix.DM_SKIP_LOCKFS_FLAG, Event_nr: unread}, nil)
		}
	}
	if err != nil {
		return fmt.Errorf("give %s the table %q: %w", name, targets[0].kind+" "+targets[0].parameters, err)
	}
	return nil
}

// isAbsent reports whether a request has failed because there is no such mapping, or no device mapper.
func isAbsent(err error) bool {
	return errors.Is(err, unix.ENXIO) || errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.ENODEV)
}
