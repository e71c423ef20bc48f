package guard

import (
	"errors"
	"fmt"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// Support says whether a node's volumes need a guard, and can get one.
type Support int

// The kinds of Support.
const (
	Unnecessary Support = iota
	Available
	Unavailable
)

const (
	probeName = Prefix + "probe"
	probeSize = 64 << 10
)

// Needed reports whether the running kernel lets a buffer that is not aligned into the device mapper. Its version does
// not tell, since distributions backport both the change and its correction. So Needed reads from a device that fails
// all I/O: the error is EINVAL only if the kernel has refused the buffer before.
func Needed(mapper devmapper.Mapper) (needed bool, err error) {
	// A process that was killed may have left the device.
	if err := mapper.Create(probeName); err != nil && !errors.Is(err, unix.EBUSY) {
		return false, err
	}
	defer func() { err = errors.Join(err, mapper.Remove(probeName)) }()
	probe, err := Host{Mapper: mapper}.ensure(probeName, devmapper.Device{Name: probeName}, devmapper.Table{Target: devmapper.Dead, Size: probeSize})
	if err != nil {
		return false, err
	}
	switch err := readMisaligned(probe.Path); {
	case errors.Is(err, unix.EINVAL):
		return false, nil
	case errors.Is(err, unix.EIO):
		return true, nil
	default:
		return false, errors.Join(fmt.Errorf("a read of %s gave neither EINVAL nor EIO", probe.Path), err)
	}
}

// readMisaligned reads directly into a buffer that begins one byte into a page.
func readMisaligned(path string) error {
	const length = 4096
	pages, err := unix.Mmap(-1, 0, 2*length, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE)
	if err != nil {
		return err
	}
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_DIRECT|unix.O_CLOEXEC, 0)
	if err != nil {
		return errors.Join(err, unix.Munmap(pages))
	}
	_, err = unix.Pread(fd, pages[1:1+length], 0)
	return errors.Join(err, unix.Close(fd), unix.Munmap(pages))
}
