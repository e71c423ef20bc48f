package devmapper

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/detach"
)

// Linux is the Mapper of the running kernel. It uses the ioctls of linux/dm-ioctl.h and starts no program.
type Linux struct {
	Sys, Dev string
	// Warn may be nil. It gets the errors after which a change has gone on with less protection.
	Warn func(error)

	opening    sync.Mutex
	control    int
	index      index
	statistics blockdev.Polled
	// deadEnds is locked from the creation of a dead end until it is open, so that no other call removes it.
	deadEnds sync.Mutex
}

var _ Mapper = (*Linux)(nil)

// udevCookie goes with the first table of a device. Its flags keep the host's udev rules from reading the device
// (DM_UDEV_DISABLE_SUBSYSTEM_RULES_FLAG, _DISK_, _OTHER_ and DM_UDEV_PRIMARY_SOURCE_FLAG of libdevmapper).
// udev remembers them, and would run two programs for each further cookie.
const udevCookie = (0x2 | 0x4 | 0x8 | 0x40) << 16

// Check reports why the device mapper cannot be used.
func (l *Linux) Check() error {
	_, _, err := l.ioctl(unix.DM_VERSION, "", unix.DmIoctl{}, nil)
	return err
}

// ioctl makes one request, and returns the header and the data of the answer.
func (l *Linux) ioctl(command uintptr, name string, header unix.DmIoctl, data []byte) (unix.DmIoctl, []byte, error) {
	control, err := l.sharedControl()
	if err != nil {
		return header, nil, err
	}
	if command == unix.DM_DEV_CREATE || command == unix.DM_DEV_SUSPEND || command == unix.DM_TARGET_MSG {
		defer l.index.touch(name)
	}
	return send(control, command, name, header, data)
}

// sharedControl stays open.
func (l *Linux) sharedControl() (_ int, err error) {
	l.opening.Lock()
	defer l.opening.Unlock()
	if l.control == 0 {
		l.control, err = l.openControl()
	}
	return l.control, err
}

func (l *Linux) openControl() (int, error) {
	path := filepath.Join(l.Dev, "mapper", "control")
	control, err := unix.Open(path, unix.O_RDWR|unix.O_CLOEXEC, 0) // package os would add it to its poller
	if err != nil {
		return 0, &fs.PathError{Op: "open", Path: path, Err: err}
	}
	return control, nil
}

// send is replaced by a test, which counts its calls.
var send = request

func request(control int, command uintptr, name string, header unix.DmIoctl, data []byte) (unix.DmIoctl, []byte, error) {
	copy(header.Name[:len(header.Name)-1], name)
	header.Version, header.Data_start = [3]uint32{unix.DM_VERSION_MAJOR}, unix.SizeofDmIoctl
	for size := max(1024+len(data), int(header.Data_size)); ; size *= 4 {
		buffer := make([]byte, size)
		answer := (*unix.DmIoctl)(unsafe.Pointer(&buffer[0]))
		*answer = header
		answer.Data_size = uint32(size)
		copy(buffer[unix.SizeofDmIoctl:], data)
		err := call(control, command, answer)
		if err != nil || answer.Flags&unix.DM_BUFFER_FULL_FLAG == 0 {
			return *answer, buffer[min(answer.Data_start, answer.Data_size):answer.Data_size], err
		}
	}
}

// call makes the system call. The header is followed by its data.
func call(control int, command uintptr, header *unix.DmIoctl) error {
	waiting := func() error {
		_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(control), command, uintptr(unsafe.Pointer(header)))
		return errorOf(errno)
	}
	switch command {
	case unix.DM_DEV_SUSPEND:
		return detach.WithoutSignals(waiting) // one would end the wait for I/O
	case unix.DM_TABLE_STATUS:
		// It waits for nothing. On a busy node Go's scheduler would hand the processor to another thread all the same.
		_, _, errno := unix.RawSyscall(unix.SYS_IOCTL, uintptr(control), command, uintptr(unsafe.Pointer(header)))
		return errorOf(errno)
	}
	return waiting()
}

func errorOf(errno unix.Errno) error {
	if errno == 0 {
		return nil
	}
	return errno
}

func (l *Linux) read(name string) (Device, error) {
	header, table, err := l.ioctl(unix.DM_TABLE_STATUS, name, unix.DmIoctl{Flags: unix.DM_STATUS_TABLE_FLAG}, nil)
	number := blockdev.Number{Major: unix.Major(header.Dev), Minor: unix.Minor(header.Dev)}
	d := Device{Name: name, Number: number, Path: filepath.Join(l.Dev, fmt.Sprint("dm-", number.Minor))}
	if err != nil || header.Target_count == 0 {
		return d, err
	}
	d.Target, d.Size = targetOf(table), int64(specOf(table).Length)*sectorSize
	if d.Target == Linear && header.Target_count == 2 {
		if d.AlsoFlushes, err = backingOfSecond(table); err != nil {
			return d, err
		}
	}
	header, status, err := l.ioctl(unix.DM_TABLE_STATUS, name, unix.DmIoctl{Flags: unix.DM_NOFLUSH_FLAG}, nil)
	if err != nil {
		return d, err
	}
	if targetOf(status) != d.Target {
		return l.read(name) // it got another table between the two calls
	}
	d.Suspended, d.Interrupted = header.Flags&unix.DM_SUSPEND_FLAG != 0, header.Flags&unix.DM_INACTIVE_PRESENT_FLAG != 0
	if d.Target == Mirror {
		d.Events = int(header.Event_nr)
	}
	err = d.parse(textOf(table), textOf(status))
	if d.Suspended && d.FailedPaths == Paths {
		d.Parked, d.Suspended, d.Queueing = true, false, true
	}
	return d, err
}

// Create implements Mapper.
func (l *Linux) Create(name string) error {
	if _, _, err := l.ioctl(unix.DM_DEV_CREATE, name, unix.DmIoctl{}, nil); err != nil {
		return fmt.Errorf("create %s: %w", name, err)
	}
	return nil
}

// Load implements Mapper.
func (l *Linux) Load(name string, t Table) error {
	if t.Target == Dead && !emptyTablesKeepWriteCache() {
		return l.loadDead(name, t)
	}
	return l.load(name, t)
}

// load resumes the device with the table loaded. That suspends, swaps and resumes in one call,
// so a process that is killed leaves no device suspended.
func (l *Linux) load(name string, t Table) error {
	data, targets, err := t.encode()
	var before unix.DmIoctl
	if err == nil {
		before, _, err = l.ioctl(unix.DM_TABLE_LOAD, name, unix.DmIoctl{Target_count: targets}, data)
	}
	if err == nil {
		resume := unix.DmIoctl{Flags: unix.DM_NOFLUSH_FLAG | unix.DM_SKIP_LOCKFS_FLAG}
		if before.Flags&unix.DM_ACTIVE_PRESENT_FLAG == 0 {
			resume.Event_nr = udevCookie
		}
		_, _, err = l.ioctl(unix.DM_DEV_SUSPEND, name, resume, nil)
	}
	if err != nil {
		return fmt.Errorf("load the table %+v into %s: %w", t, name, err)
	}
	return nil
}

// Suspend implements Mapper.
func (l *Linux) Suspend(name string) error {
	if _, _, err := l.ioctl(unix.DM_DEV_SUSPEND, name, unix.DmIoctl{Flags: unix.DM_SUSPEND_FLAG | unix.DM_NOFLUSH_FLAG | unix.DM_SKIP_LOCKFS_FLAG}, nil); err != nil {
		return fmt.Errorf("suspend %s: %w", name, err)
	}
	return nil
}

// Resume implements Mapper.
func (l *Linux) Resume(name string) (bool, error) {
	before, err := l.read(name)
	if errors.Is(err, unix.ENXIO) || err == nil && !before.Suspended && !before.Parked {
		return false, nil
	}
	if _, _, err := l.ioctl(unix.DM_DEV_SUSPEND, name, unix.DmIoctl{Flags: unix.DM_NOFLUSH_FLAG | unix.DM_SKIP_LOCKFS_FLAG}, nil); err != nil {
		return false, fmt.Errorf("resume %s: %w", name, err)
	}
	return before.Suspended, nil
}

// IsOpen implements Mapper.
func (l *Linux) IsOpen(n blockdev.Number) (bool, error) {
	status, _, err := l.ioctl(unix.DM_DEV_STATUS, "", unix.DmIoctl{Dev: unix.Mkdev(n.Major, n.Minor)}, nil)
	if err != nil {
		return false, fmt.Errorf("read the status of device %s: %w", n, err)
	}
	return status.Open_count > 0, nil
}

// SetQueueing implements Mapper.
func (l *Linux) SetQueueing(name string, on bool) error {
	if on {
		return l.message(name, "queue_if_no_path")
	}
	return l.message(name, "fail_if_no_path")
}

// Reinstate implements Mapper.
func (l *Linux) Reinstate(d Device) error {
	return l.message(d.Name, "reinstate_path "+d.Backing.String())
}

// Hold implements Mapper.
func (l *Linux) Hold(d Device) error {
	if err := l.FailLocal(d); err != nil {
		return err
	}
	return l.message(d.Name, "fail_path "+d.Backing.String())
}

func (l *Linux) message(name, text string) error {
	_, err := l.ask(name, text)
	if !errors.Is(err, unix.EBUSY) { // the answer of a suspended device
		return err
	}
	if d, _ := l.read(name); d.Parked {
		if _, err = l.Resume(name); err == nil {
			_, err = l.ask(name, text)
		}
	}
	return err
}

// Park implements Mapper.
func (l *Linux) Park(name string) error {
	if d, err := l.read(name); err != nil || !d.Spins() {
		return err
	}
	if err := l.Suspend(name); err != nil {
		return err
	}
	d, err := l.read(name)
	if !d.Parked { // its paths were reinstated meanwhile
		_, err = l.Resume(name)
	}
	return err
}

// ask sends a message, and returns the answer.
func (l *Linux) ask(name, text string) (string, error) {
	const sector = "\x00\x00\x00\x00\x00\x00\x00\x00" // of the target that gets the message
	header, answer, err := l.ioctl(unix.DM_TARGET_MSG, name, unix.DmIoctl{}, []byte(sector+text))
	if err != nil {
		return "", fmt.Errorf("send %q to %s: %w", text, name, err)
	}
	if header.Flags&unix.DM_DATA_OUT_FLAG == 0 {
		return "", nil
	}
	return unix.ByteSliceToString(answer), nil
}

// Watch implements Mapper.
func (l *Linux) Watch(ctx context.Context, changed func()) error {
	const pollMilliseconds = 5000
	control, err := l.openControl()
	if err != nil {
		return err
	}
	defer unix.Close(control)
	for ctx.Err() == nil {
		ready, err := unix.Poll([]unix.PollFd{{Fd: int32(control), Events: unix.POLLIN}}, pollMilliseconds)
		if ready > 0 {
			_, _, err = request(control, unix.DM_DEV_ARM_POLL, "", unix.DmIoctl{}, nil)
			changed()
		}
		if err != nil && !errors.Is(err, unix.EINTR) {
			return fmt.Errorf("wait for events of the device mapper: %w", err)
		}
	}
	return nil
}

// Remove implements Mapper.
func (l *Linux) Remove(name string) error {
	_, _, err := l.ioctl(unix.DM_DEV_REMOVE, name, unix.DmIoctl{Flags: unix.DM_DEFERRED_REMOVE}, nil)
	if err != nil && !errors.Is(err, unix.ENXIO) {
		return fmt.Errorf("remove %s: %w", name, err)
	}
	return nil
}
