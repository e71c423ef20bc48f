package devmapper

import (
	"errors"
	"fmt"
	"math/bits"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// Create creates a mapping with a UUID and without a table.
func (h *Host) Create(name, uuid string) error {
	var header unix.DmIoctl
	copy(header.Uuid[:len(header.Uuid)-1], uuid)
	if _, err := h.request(unix.DM_DEV_CREATE, name, header, nil); err != nil {
		return fmt.Errorf("create %s: %w", name, err)
	}
	return nil
}

// Forward has an existing mapping pass its I/O to a device. It first waits for the I/O in flight.
//
// The mapping passes no ioctl on, because its table has two targets. Through a single target, a pod could send commands
// to the drive, and some kernels do not confine those to a partition.
func (h *Host) Forward(name, device string, size int64) error {
	// A power of two cuts through no chunk of a thin pool, so every chunk can still be discarded.
	boundary := int64(1) << (bits.Len64(uint64(size-1)) - 1)
	return h.load(name, linear(device, 0, boundary), linear(device, boundary, size-boundary))
}

// RemoveWhenClosed removes a mapping, or has the kernel do so when its last user is gone. No such mapping is success.
func (h *Host) RemoveWhenClosed(name string) error {
	_, err := h.request(unix.DM_DEV_REMOVE, name, unix.DmIoctl{Flags: unix.DM_DEFERRED_REMOVE}, nil)
	if err != nil && !isAbsent(err) {
		return fmt.Errorf("remove %s: %w", name, err)
	}
	return nil
}

// Fail has an existing mapping fail all reads and writes. The kernel reports success for its flushes.
func (h *Host) Fail(name string, size int64) error {
	return h.load(name, target{kind: "error", size: size})
}

// WithDeadEnd calls use with the node of a new mapping that fails all I/O, flushes included. The kernel removes that
// mapping when use has returned and no table has it.
//
// The kernel sends flushes only to a device with a write cache, and a mapping has one only from the devices in its
// table. So a dead end is a multipath device whose only path has failed. That path leads to scratch, which gets no I/O.
func (h *Host) WithDeadEnd(name, scratch string, size int64, use func(node string) error) (err error) {
	if err := h.Create(name, ""); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, h.RemoveWhenClosed(name)) }()
	table := target{kind: "multipath", size: size, parameters: "2 queue_mode bio 0 1 1 round-robin 0 1 1 " + scratch + " 1"}
	if err := h.load(name, table); err != nil {
		return err
	}
	if _, err := h.message(name, "fail_path "+scratch, 0); err != nil {
		return err
	}
	end, found, err := h.Find(name)
	if !found {
		return errors.Join(fmt.Errorf("%s: %w", name, os.ErrNotExist), err)
	}
	return use(end.Path)
}

// longestTimeout is the most seconds that count as a limit. Images for clouds set the timeout to years.
const longestTimeout = 120

// TimesOut reports whether the kernel gives up every request to a device soon. That is known only of NVMe drives, of their
// partitions, and of mappings onto those.
func (h *Host) TimesOut(device string) bool {
	text, err := os.ReadFile(filepath.Join(h.Sys, "module", "nvme_core", "parameters", "io_timeout"))
	if err != nil {
		return false
	}
	seconds, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 64)
	return err == nil && seconds <= longestTimeout && h.isOnNVMe(filepath.Base(device))
}

func (h *Host) isOnNVMe(name string) bool {
	if strings.HasPrefix(name, "nvme") {
		return true
	}
	below, _ := os.ReadDir(filepath.Join(h.Sys, "block", name, "slaves"))
	isElsewhere := func(entry os.DirEntry) bool { return !h.isOnNVMe(entry.Name()) }
	return len(below) > 0 && !slices.ContainsFunc(below, isElsewhere)
}
