package ondisk

import (
	"fmt"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
)

// Change is a change of one of the kernel's partitions.
type Change int32

// The kernel resizes a partition that is open, and refuses to delete it with EBUSY.
const (
	Add    Change = unix.BLKPG_ADD_PARTITION
	Resize Change = unix.BLKPG_RESIZE_PARTITION
	Delete Change = unix.BLKPG_DEL_PARTITION
)

// TellKernel changes one partition in the kernel, by ioctl BLKPG (linux/blkpg.h). To read the
// whole table again, the kernel needs all partitions closed.
func (Host) TellKernel(d inventory.Drive, c Change, e Entry) error {
	f, err := os.Open(d.Path)
	if err != nil {
		return err
	}
	defer f.Close()
	p := unix.BlkpgPartition{Pno: int32(e.Number), Start: e.Start, Length: e.Size}
	arg := unix.BlkpgIoctlArg{Op: int32(c), Datalen: int32(unsafe.Sizeof(p)), Data: (*byte)(unsafe.Pointer(&p))}
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, f.Fd(), unix.BLKPG, uintptr(unsafe.Pointer(&arg))); errno != 0 {
		return fmt.Errorf("change partition %d of %s in the kernel: %w", e.Number, d.Path, errno)
	}
	return nil
}
