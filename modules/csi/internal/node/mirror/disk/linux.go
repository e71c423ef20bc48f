package disk

import (
	"os"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/loop"
)

// Linux has the devices of a host whose sysfs and device nodes are at these paths.
type Linux struct{ Sys, Dev string }

// SectorSize implements Host.
func (l Linux) SectorSize(device blockdev.Number) (int, error) {
	return blockdev.SectorSize(l.Sys, device)
}

// WithScratch implements Host.
func (l Linux) WithScratch(sectorSize int, use func(blockdev.Number) error) error {
	const size = 1 << 20
	return loop.Linux{Sys: l.Sys, Dev: l.Dev}.WithScratch(sectorSize, size, use)
}

// Open implements Host.
func (Linux) Open(path string, write bool) (Disk, error) {
	mode := os.O_RDONLY
	if write {
		mode = os.O_RDWR
	}
	f, err := os.OpenFile(path, mode|unix.O_DIRECT|unix.O_NOFOLLOW, 0)
	if err != nil {
		return nil, err
	}
	return file{f}, nil
}

type file struct{ *os.File }

func (f file) SectorSize() (int, error) {
	size, err := unix.IoctlGetUint32(int(f.Fd()), unix.BLKSSZGET)
	return int(size), err
}

func (f file) Discard(offset, length int64) error {
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, f.Fd(), unix.BLKDISCARD, uintptr(unsafe.Pointer(&[2]int64{offset, length}))); errno != 0 {
		return errno
	}
	return nil
}

func (f file) Lock() error { return unix.Flock(int(f.Fd()), unix.LOCK_EX) }
