package initiator

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/detach"
)

// Kernel is everything that the initiator changes or opens. Any of its calls
// may hang for as long as a target does; the initiator runs them where a
// deadline can abandon them.
type Kernel interface {
	// Connect writes the option text to /dev/nvme-fabrics and returns the
	// number of the new controller's instance.
	Connect(options string) (instance int, err error)
	// WriteAttribute writes to the existing sysfs attribute at path.
	WriteAttribute(path, value string) error
	// HideAttribute takes the read permissions from a sysfs attribute.
	HideAttribute(path string) error
	// OpenDevice opens a block device for reading and tells its number.
	OpenDevice(path string) (io.Closer, Number, error)
	// ReadDevice reads one block from the medium of a device with this size in bytes.
	ReadDevice(path string, size int64) error
	// Interrupt makes the kernel close the connections of the controller with this device node.
	Interrupt(path string) error
}

// FabricsDevice is where the kernel takes connect options.
const FabricsDevice = "/dev/nvme-fabrics"

// LinuxKernel is the running kernel.
type LinuxKernel struct{}

var _ Kernel = LinuxKernel{}

// Connect implements Kernel. The controller outlives the file.
func (LinuxKernel) Connect(options string) (int, error) {
	// Not os.File: its poller has no use for a device that cannot be polled.
	fd, err := unix.Open(FabricsDevice, unix.O_RDWR|unix.O_CLOEXEC, 0)
	if err != nil {
		return 0, fmt.Errorf("open %s: %w", FabricsDevice, err)
	}
	defer unix.Close(fd)
	// nvme-rdma waits for its connection interruptibly.
	err = detach.WithoutSignals(func() error {
		_, err := unix.Write(fd, []byte(options))
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("write %s: %w", FabricsDevice, err)
	}
	buf := make([]byte, 256)
	n, err := unix.Read(fd, buf)
	if err != nil {
		return 0, fmt.Errorf("read %s: %w", FabricsDevice, err)
	}
	return parseInstance(string(buf[:max(n, 0)]))
}

// parseInstance reads the kernel's answer, "instance=3,cntlid=1\n".
func parseInstance(answer string) (int, error) {
	for field := range strings.SplitSeq(strings.TrimSpace(answer), ",") {
		if value, found := strings.CutPrefix(field, "instance="); found {
			if n, err := strconv.ParseUint(value, 10, 31); err == nil {
				return int(n), nil
			}
		}
	}
	return 0, fmt.Errorf("%s answered %q, want instance=<number>", FabricsDevice, answer)
}

// WriteAttribute implements Kernel.
func (LinuxKernel) WriteAttribute(path, value string) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteString(value)
	return errors.Join(err, f.Close())
}

// OpenDevice implements Kernel.
func (LinuxKernel) OpenDevice(path string) (io.Closer, Number, error) {
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_CLOEXEC|unix.O_NOFOLLOW|unix.O_NONBLOCK, 0)
	if err != nil {
		return nil, Number{}, &os.PathError{Op: "open", Path: path, Err: err}
	}
	var st unix.Stat_t
	if err := unix.Fstat(fd, &st); err != nil {
		return nil, Number{}, errors.Join(&os.PathError{Op: "stat", Path: path, Err: err}, unix.Close(fd))
	}
	if st.Mode&unix.S_IFMT != unix.S_IFBLK {
		return nil, Number{}, errors.Join(fmt.Errorf("%s is not a block device", path), unix.Close(fd))
	}
	return fileDescriptor(fd), Number{Major: unix.Major(st.Rdev), Minor: unix.Minor(st.Rdev)}, nil
}

// ReadDevice implements Kernel. It reads through the page cache, because only such a read ends when the
// process is killed. It takes the last page, since a filesystem pins the first in the cache.
func (LinuxKernel) ReadDevice(path string, size int64) error {
	device, err := os.OpenFile(path, os.O_RDONLY|unix.O_NOFOLLOW, 0)
	if err != nil {
		return err
	}
	defer device.Close()
	page := int64(os.Getpagesize())
	last := (size - 1) / page * page
	// The cache drops only whole folios, and the largest has 2 MiB.
	err = errors.Join(unix.Fadvise(int(device.Fd()), 0, 0, unix.FADV_RANDOM), unix.Fadvise(int(device.Fd()), last&^(2<<20-1), 0, unix.FADV_DONTNEED))
	if err == nil {
		_, err = device.ReadAt(make([]byte, 1), last)
	}
	return err
}

// Interrupt implements Kernel. It asks for the next asynchronous event with a timeout of a millisecond, and the kernel
// takes the silence for a lost link. A reset would talk to the target, and can wait a minute for it.
func (LinuxKernel) Interrupt(path string) error {
	// NVME_IOCTL_ADMIN_CMD takes a struct nvme_passthru_cmd, of which these are the words.
	const adminCommand, eventRequest, opcodeAt, timeoutAt, words = 0xc0484e41, 0x0c, 0, 16, 18
	fd, err := unix.Open(path, unix.O_RDWR|unix.O_CLOEXEC|unix.O_NOFOLLOW, 0)
	if errors.Is(err, unix.EAGAIN) {
		return nil // it has just lost its link
	} else if err != nil {
		return &os.PathError{Op: "open", Path: path, Err: err}
	}
	defer unix.Close(fd)
	command := [words]uint32{opcodeAt: binary.NativeEndian.Uint32([]byte{eventRequest, 0, 0, 0}), timeoutAt: 1}
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(fd), adminCommand, uintptr(unsafe.Pointer(&command))); errno != 0 && errno != unix.EINTR {
		return &os.PathError{Op: "interrupt", Path: path, Err: errno}
	}
	return nil
}

type fileDescriptor int

func (fd fileDescriptor) Close() error { return unix.Close(int(fd)) }
