package devmapper

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

// ClearInactive drops the table that is loaded and not in use yet from each mapping whose name has
// this prefix. The next resume would put it into use, whoever asks for that.
func (h *Host) ClearInactive(prefix string) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if err := h.scan(); err != nil {
		return err
	}
	for name := range h.nodes {
		if !strings.HasPrefix(name, prefix) {
			continue
		}
		if err := h.ioctl(unix.DM_TABLE_CLEAR, name); err != nil {
			return fmt.Errorf("clear the inactive table of %s: %w", name, err)
		}
	}
	return nil
}

// Resume lets a suspended mapping work again.
func (h *Host) Resume(name string) error {
	if err := h.ioctl(unix.DM_DEV_SUSPEND, name); err != nil { // which resumes without DM_SUSPEND_FLAG
		return fmt.Errorf("resume %s: %w", name, err)
	}
	return nil
}

// ioctl succeeds for a mapping that does not exist.
func (h *Host) ioctl(command uintptr, name string) error {
	control, err := os.OpenFile(filepath.Join(h.Dev, "mapper", "control"), os.O_RDWR, 0)
	if err != nil {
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
