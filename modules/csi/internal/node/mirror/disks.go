package mirror

import (
	"os"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/loop"
)

// LinuxDisks are the devices of the running kernel.
type LinuxDisks struct{ loop.Linux }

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

// newBuffer returns one that is aligned for direct I/O.
func newBuffer(size int) []byte {
	buffer := make([]byte, size+blockSize)
	skip := blockSize - int(uintptr(unsafe.Pointer(unsafe.SliceData(buffer)))%blockSize)
	return buffer[skip:][:size]
}
