package devmapper

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// ClearInactive drops the table that is loaded and not in use yet from each mapping whose name has
// this prefix. The next resume would put it into use, whoever asks for that.
func (h *Host) ClearInactive(prefix string) error {
	return h.each(prefix, unix.DM_TABLE_CLEAR, "clear the inactive table of")
}

// Resume lets each mapping whose name has this prefix work, if it is suspended.
func (h *Host) Resume(prefix string) error {
	return h.each(prefix, unix.DM_DEV_SUSPEND, "resume") // which it does without DM_SUSPEND_FLAG
}

// Remove makes sure that there is no mapping with this name, also none without a table, which sysfs
// does not show. It waits for a few seconds while somebody, such as udev, has it open.
func (h *Host) Remove(ctx context.Context, name string) error {
	const attempts, pause = 25, 200 * time.Millisecond
	err := h.ioctl(unix.DM_DEV_REMOVE, name)
	for i := 1; i < attempts && errors.Is(err, unix.EBUSY); i++ {
		select {
		case <-ctx.Done():
			err = context.Cause(ctx)
		case <-time.After(pause):
			err = h.ioctl(unix.DM_DEV_REMOVE, name)
		}
	}
	if err != nil {
		return fmt.Errorf("remove %s: %w", name, err)
	}
	return nil
}

func (h *Host) each(prefix string, command uintptr, verb string) error {
	h.mu.Lock()
	err := h.scan()
	names := slices.Collect(maps.Keys(h.nodes))
	h.mu.Unlock() // a drive that hangs must not hold up the others
	for _, name := range names {
		if err == nil && strings.HasPrefix(name, prefix) {
			if err = h.ioctl(command, name); err != nil {
				err = fmt.Errorf("%s %s: %w", verb, name, err)
			}
		}
	}
	return err
}

// ioctl succeeds for a mapping that does not exist.
func (h *Host) ioctl(command uintptr, name string) error {
	if !h.Loaded("dm_mod") {
		return nil
	}
	control, err := os.OpenFile(filepath.Join(h.Dev, "mapper", "control"), os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // lvm has never run here, or it would have made the node
	} else if err != nil {
		return err
	}
	defer control.Close()
	request := unix.DmIoctl{Version: [3]uint32{unix.DM_VERSION_MAJOR}, Data_size: unix.SizeofDmIoctl}
	copy(request.Name[:], name)
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, control.Fd(), command, uintptr(unsafe.Pointer(&request))); errno != 0 && errno != unix.ENXIO {
		return errno
	}
	return nil
}
