package trim

import (
	"errors"
	"io"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/quiesce"
)

// Linux is the Kernel of this machine.
type Linux struct{}

// trimRequest is FITRIM of linux/fs.h.
const trimRequest = 0xc0185879

// Trim implements Kernel.
func (Linux) Trim(t quiesce.Target, offset, length int64) error {
	f, err := t.Open()
	if err != nil {
		return err
	}
	_, _, errno := unix.Syscall(unix.SYS_IOCTL, f.Fd(), trimRequest, uintptr(unsafe.Pointer(&[3]int64{offset, length, 0})))
	switch {
	case errno == unix.EINVAL && offset > 0:
		err = io.EOF
	case errno == unix.EOPNOTSUPP:
		err = errors.New("the volume's device takes no discards")
	case errno != 0:
		err = os.NewSyscallError("FITRIM", errno)
	}
	return errors.Join(err, f.Close())
}
