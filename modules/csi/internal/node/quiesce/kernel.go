package quiesce

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// Target is how a node has a volume. It is zero for one that is not staged.
type Target struct {
	// Path is a mount point, or the device node of a raw volume. Number is the device that it must have.
	Path   string          `json:"path"`
	Number blockdev.Number `json:"number"`
	Raw    bool            `json:"raw,omitempty"`
	// Encrypted: its data begins after a LUKS header.
	Encrypted bool `json:"-"`
	// Mapping is the device of the device mapper that all I/O of a raw volume passes.
	Mapping string `json:"mapping,omitempty"`
}

// Kernel has the effects. Each call may wait for as long as the storage is away.
type Kernel interface {
	// Flush writes out what this node has cached, and makes it durable.
	Flush(Target) error
	// Freeze makes writes wait. That outlasts the process. Until the result is closed, the volume cannot be unmounted.
	Freeze(Target) (io.Closer, error)
	// Thaw reports whether the volume was still frozen.
	Thaw(Target) (bool, error)
}

// Linux is the Kernel of this machine.
type Linux struct{ Mapper devmapper.Mapper }

// FIFREEZE and FITHAW of linux/fs.h.
const freezeRequest, thawRequest = 0xc0045877, 0xc0045878

// Open makes sure that it is the volume. After an unmount, the path is in the node's own filesystem.
func (t Target) Open() (*os.File, error) {
	f, err := os.OpenFile(t.Path, os.O_RDONLY|unix.O_NOFOLLOW, 0)
	if err != nil {
		return nil, err
	}
	var st unix.Stat_t
	err = unix.Fstat(int(f.Fd()), &st)
	if t.Raw {
		st.Dev = st.Rdev
	}
	if err == nil && st.Dev != unix.Mkdev(t.Number.Major, t.Number.Minor) {
		err = fmt.Errorf("%s is not on device %s: %w", t.Path, t.Number, fs.ErrNotExist)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// Flush implements Kernel.
func (Linux) Flush(t Target) error {
	f, err := t.Open()
	if err != nil {
		return err
	}
	if t.Raw {
		return errors.Join(f.Sync(), f.Close())
	}
	return errors.Join(os.NewSyscallError("syncfs", unix.Syncfs(int(f.Fd()))), f.Close())
}

// Freeze implements Kernel.
func (l Linux) Freeze(t Target) (io.Closer, error) {
	f, err := t.Open()
	switch {
	case err != nil:
		return nil, err
	case !t.Raw:
		err = unix.IoctlSetInt(int(f.Fd()), freezeRequest, 0)
	case t.Mapping == "":
		err = errors.New("a raw volume that was staged without the device mapper cannot be frozen")
	default:
		err = l.Mapper.Suspend(t.Mapping)
	}
	switch {
	case err == nil:
		return f, nil
	case errors.Is(err, unix.EOPNOTSUPP):
		err = errors.New("a volume over NFS cannot be frozen")
	case errors.Is(err, unix.EBUSY):
		err = errors.New("another program has frozen the filesystem")
	}
	return nil, errors.Join(err, f.Close())
}

// Thaw implements Kernel.
func (l Linux) Thaw(t Target) (bool, error) {
	if t.Raw {
		return l.Mapper.Resume(t.Mapping)
	}
	f, err := t.Open()
	if err == nil {
		err = errors.Join(unix.IoctlSetInt(int(f.Fd()), thawRequest, 0), f.Close())
	}
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.EINVAL) {
		return false, nil
	}
	return err == nil, err
}
