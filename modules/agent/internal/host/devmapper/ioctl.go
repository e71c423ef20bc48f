package devmapper

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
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
	names, err := h.Names(prefix)
	for _, name := range names {
		if err == nil {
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
	// Without the control node, lvm has never run here.
	if _, err := h.request(command, name, unix.DmIoctl{}, nil); !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, unix.ENXIO) {
		return err
	}
	return nil
}

// answer is that of a request.
type answer struct {
	device uint64
	// inactive: a table is loaded, and not in use yet.
	inactive bool
	text     string
}

// request makes one. The header's Data_size is the space for the answer, if it needs any.
func (h *Host) request(command uintptr, name string, header unix.DmIoctl, data []byte) (answer, error) {
	control, err := os.OpenFile(filepath.Join(h.Dev, "mapper", "control"), os.O_RDWR, 0)
	if err != nil {
		return answer{}, err
	}
	defer control.Close()
	buffer := slices.Concat(make([]byte, unix.SizeofDmIoctl), data, make([]byte, header.Data_size+1))
	header.Version[0], header.Data_start, header.Data_size = unix.DM_VERSION_MAJOR, unix.SizeofDmIoctl, uint32(len(buffer))
	copy(header.Name[:], name)
	shared := (*unix.DmIoctl)(unsafe.Pointer(&buffer[0]))
	*shared = header
	switch _, _, errno := unix.Syscall(unix.SYS_IOCTL, control.Fd(), command, uintptr(unsafe.Pointer(shared))); {
	case errno != 0:
		return answer{}, errno
	case shared.Flags&unix.DM_BUFFER_FULL_FLAG != 0:
		return answer{}, unix.EOVERFLOW
	case shared.Flags&unix.DM_DATA_OUT_FLAG != 0:
		return answer{text: unix.ByteSliceToString(buffer[shared.Data_start:])}, nil
	}
	return answer{device: shared.Dev, inactive: shared.Flags&unix.DM_INACTIVE_PRESENT_FLAG != 0}, nil
}
