package workload

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A discard may reach only some replicas, and a drive may ignore it. So the workload discards only blocks
// that it has filled with zeros: they read the same either way, and replicas must stay equal.

// FS_IOC_FIEMAP and FITRIM of linux/fs.h.
const ioctlFiemap, ioctlTrim = 0xc020660b, 0xc0185879

// fiemap is struct fiemap with one extent.
type fiemap struct {
	_, length         uint64
	_, mapped, max, _ uint32
	_, physical, size uint64
	_                 [4]uint64
}

func (v *volume) discardBlocks(_ context.Context, done func()) error {
	a, err := v.open("discarded", chunk)
	if err != nil {
		return err
	}
	return every(4*time.Second, done, func(n int) error {
		if n%stepsPerCheck != 0 {
			return nil
		}
		if err := errors.Join(a.write(), a.direct.Sync()); err != nil {
			return err
		}
		return v.reportDiscard(ioctl(a.direct, unix.BLKDISCARD, unsafe.Pointer(&[2]int64{a.offset, chunk})))
	})
}

// trim fills and empties a file, and has the filesystem discard what was its first extent.
func (v *volume) trim(a *area) error {
	if err := errors.Join(a.write(), a.direct.Sync()); err != nil {
		return err
	}
	extent := fiemap{length: uint64(len(a.buffer)), max: 1}
	if err := ioctl(a.direct, ioctlFiemap, unsafe.Pointer(&extent)); err != nil {
		return v.reportDiscard(err)
	}
	if err := errors.Join(a.direct.Truncate(0), a.direct.Sync()); err != nil || extent.mapped == 0 {
		return err
	}
	return v.reportDiscard(ioctl(a.direct, ioctlTrim, unsafe.Pointer(&[3]uint64{extent.physical, extent.size})))
}

// reportDiscard accepts that a volume has no discards, and that a container of the full lab may not trim.
func (v *volume) reportDiscard(err error) error {
	switch {
	case err == nil:
		fmt.Fprintln(v.out, "discarded")
	case errors.Is(err, unix.EOPNOTSUPP), errors.Is(err, unix.EPERM):
		fmt.Fprintln(v.out, "cannot discard:", err)
	default:
		return fmt.Errorf("discard: %w", err)
	}
	return nil
}

func ioctl(file *os.File, request uintptr, argument unsafe.Pointer) error {
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, file.Fd(), request, uintptr(argument)); errno != 0 {
		return errno
	}
	return nil
}
