package filesystem

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"

	"golang.org/x/sys/unix"
)

// Mounter is the kernel's mount table. Its calls may hang as long as a device
// does.
type Mounter interface {
	// Mount is mount(2).
	Mount(source, target, fsType string, flags uintptr, data string) error
	// Unmount is umount2(2) of exactly target, symbolic links not followed.
	Unmount(target string) error
	// AsHost calls do in a thread that has this host name.
	AsHost(hostname string, do func() error) error
	// Abandon is Unmount that fails what waits for a server, and waits for nobody.
	Abandon(target string) error
	// RemoveMountpoint is rmdir(2), which also detaches what other mount namespaces have
	// mounted on the directory.
	RemoveMountpoint(dir string) error
	// Shutdown flushes the ext4 or xfs that is mounted at dir, leaves it clean, and makes it
	// refuse everything after that.
	Shutdown(dir string) error
	// Statfs is stat(2), which a filesystem that the kernel shut down refuses,
	// and then statfs(2), which it may not.
	Statfs(path string) (unix.Statfs_t, error)
	// TryWrite creates a file without a name in dir, and closes it, which removes it.
	TryWrite(dir string) error
	// Mountinfo is the text of /proc/self/mountinfo.
	Mountinfo() (string, error)
	// ErrorsCount is the text of the attribute errors_count that ext4 has for the
	// device it is mounted from (Documentation/ABI/testing/sysfs-fs-ext4).
	ErrorsCount(device string) (string, error)
}

// LinuxMounter is the mount table of this process, by system call: no mount(8),
// so no fork and no option that it would interpret.
type LinuxMounter struct{}

var _ Mounter = LinuxMounter{}

// Mount implements Mounter.
func (LinuxMounter) Mount(source, target, fsType string, flags uintptr, data string) error {
	return unix.Mount(source, target, fsType, flags, data)
}

// Unmount implements Mounter. Never lazy: a filesystem that went on living
// without a name would write after the volume was handed on.
func (LinuxMounter) Unmount(target string) error {
	return unix.Unmount(target, unix.UMOUNT_NOFOLLOW)
}

// AsHost implements Mounter.
func (LinuxMounter) AsHost(hostname string, do func() error) error {
	result := make(chan error)
	go func() {
		runtime.LockOSThread() // the thread ends with this goroutine, and its namespace with it
		err := os.NewSyscallError("unshare", unix.Unshare(unix.CLONE_NEWUTS))
		if err == nil {
			err = os.NewSyscallError("sethostname", unix.Sethostname([]byte(hostname)))
		}
		if err == nil {
			err = do()
		}
		result <- err
	}()
	return <-result
}

// Abandon implements Mounter.
func (LinuxMounter) Abandon(target string) error {
	return unix.Unmount(target, unix.UMOUNT_NOFOLLOW|unix.MNT_FORCE|unix.MNT_DETACH)
}

// RemoveMountpoint implements Mounter.
func (LinuxMounter) RemoveMountpoint(dir string) error { return unix.Rmdir(dir) }

// EXT4_IOC_SHUTDOWN and XFS_IOC_GOINGDOWN are one request, _IOR('X', 125, __u32). With the
// default flags it freezes the filesystem first.
const (
	shutdownRequest = 0x8004587d
	shutdownDefault = 0
)

// Shutdown implements Mounter.
func (LinuxMounter) Shutdown(dir string) error {
	fd, err := unix.Open(dir, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
	if err != nil {
		return err
	}
	return errors.Join(unix.IoctlSetPointerInt(fd, shutdownRequest, shutdownDefault), unix.Close(fd))
}

// Statfs implements Mounter.
func (LinuxMounter) Statfs(path string) (unix.Statfs_t, error) {
	var st unix.Stat_t
	if err := unix.Lstat(path, &st); err != nil {
		return unix.Statfs_t{}, &os.PathError{Op: "stat", Path: path, Err: err}
	}
	var s unix.Statfs_t
	if err := unix.Statfs(path, &s); err != nil {
		return unix.Statfs_t{}, &os.PathError{Op: "statfs", Path: path, Err: err}
	}
	return s, nil
}

// TryWrite implements Mounter.
func (LinuxMounter) TryWrite(dir string) error {
	fd, err := unix.Open(dir, unix.O_TMPFILE|unix.O_WRONLY|unix.O_EXCL|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
	if err != nil {
		return &os.PathError{Op: "create a file in", Path: dir, Err: err}
	}
	return unix.Close(fd)
}

// Mountinfo implements Mounter.
func (LinuxMounter) Mountinfo() (string, error) {
	text, err := os.ReadFile("/proc/self/mountinfo")
	return string(text), err
}

// ErrorsCount implements Mounter.
func (LinuxMounter) ErrorsCount(device string) (string, error) {
	text, err := os.ReadFile(filepath.Join("/sys/fs/ext4", filepath.Base(device), "errors_count"))
	return string(text), err
}
