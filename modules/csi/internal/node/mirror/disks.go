package mirror

import (
	"context"
	"errors"
	"fmt"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

// LinuxDisks are the devices of the running kernel.
type LinuxDisks struct{}

// Open implements Disks.
func (LinuxDisks) Open(path string, write bool) (Disk, error) {
	mode := os.O_RDONLY
	if write {
		mode = os.O_RDWR
	}
	f, err := os.OpenFile(path, mode|unix.O_DIRECT|unix.O_NOFOLLOW, 0)
	if err != nil {
		return nil, err
	}
	return linuxDisk{f}, nil
}

type linuxDisk struct{ *os.File }

func (d linuxDisk) BlockSize() (int, error) {
	size, err := unix.IoctlGetUint32(int(d.Fd()), unix.BLKSSZGET)
	return int(size), err
}

func (d linuxDisk) Discard(offset, length int64) error {
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, d.Fd(), unix.BLKDISCARD, uintptr(unsafe.Pointer(&[2]int64{offset, length}))); errno != 0 {
		return errno
	}
	return nil
}

func (d linuxDisk) Lock() error { return unix.Flock(int(d.Fd()), unix.LOCK_EX) }

// withDisk opens a device for reading. The I/O of use may go on after ctx has ended.
func (m *Mirrors) withDisk(ctx context.Context, path string, use func(Disk) error) error {
	disk, err := m.Disks.Open(path, false)
	if err != nil {
		return err
	}
	return abandonable(ctx, func() error { return errors.Join(use(disk), disk.Close()) })
}

// abandonable runs I/O, and waits for it until ctx ends.
func abandonable(ctx context.Context, do func() error) error {
	done := make(chan error, 1)
	go func() { done <- do() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return fmt.Errorf("it does not answer: %w", ctx.Err())
	}
}

// readBlock reads the block that has this offset, and drops its content.
func readBlock(disk Disk, offset int64) error {
	_, err := disk.ReadAt(newBuffer(blockSize), offset/blockSize*blockSize)
	return err
}

// findReadable tries a few blocks that are far apart.
func findReadable(disk Disk, size int64) (offset int64, err error) {
	for _, offset = range []int64{size - 1, size / 2, 0} {
		if err = readBlock(disk, offset); err == nil {
			break
		}
	}
	return offset, err
}

// newBuffer returns one that is aligned for direct I/O.
func newBuffer(size int) []byte {
	buffer := make([]byte, size+blockSize)
	skip := blockSize - int(uintptr(unsafe.Pointer(unsafe.SliceData(buffer)))%blockSize)
	return buffer[skip:][:size]
}
