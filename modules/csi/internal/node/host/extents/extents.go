// Package extents finds where the files of a mounted filesystem have their data.
package extents

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Extent is a part of a file that has been written. Offset counts from the start of the filesystem's device.
type Extent struct {
	File           string
	Offset, Length int64
}

// Walk visits the extents of all regular files below a directory, and with ext4 those of the directories. It follows no symbolic link, enters no other
// mount, and leaves out what is removed meanwhile. It goes on after a file that cannot be read, and returns the first such error.
func Walk(ctx context.Context, dir *os.File, visit func(Extent)) error {
	return walk(ctx, dir, "", visit)
}

func walk(ctx context.Context, dir *os.File, prefix string, visit func(Extent)) (first error) {
	const batch = 256
	if err := visitFile(dir, prefix+"/", visit); !errors.Is(err, unix.EOPNOTSUPP) {
		first = err
	}
	for {
		names, err := dir.Readdirnames(batch)
		if errors.Is(err, io.EOF) || errors.Is(err, fs.ErrNotExist) {
			return first
		}
		for _, name := range names {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			first = cmp.Or(first, enter(ctx, dir, name, path.Join(prefix, name), visit))
		}
		if err != nil {
			return cmp.Or(first, err)
		}
	}
}

func enter(ctx context.Context, dir *os.File, name, whole string, visit func(Extent)) error {
	f, mode, err := open(dir, name)
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, unix.EXDEV), errors.Is(err, unix.EWOULDBLOCK): // the last: a pod has a lease on it
		return nil
	case err != nil:
		return fmt.Errorf("open %s: %w", whole, err)
	case f == nil:
		return nil
	case mode == unix.S_IFDIR:
		err = walk(ctx, f, whole, visit)
	default:
		err = visitFile(f, whole, visit)
	}
	return errors.Join(err, f.Close())
}

// open returns nil for what is neither a file nor a directory. A pod may put a device in the place of either at any time.
func open(dir *os.File, name string) (f *os.File, mode uint32, err error) {
	fd, err := unix.Openat2(int(dir.Fd()), name, &unix.OpenHow{Flags: unix.O_PATH | unix.O_NOFOLLOW | unix.O_CLOEXEC, Resolve: unix.RESOLVE_NO_XDEV})
	if err != nil {
		return nil, 0, err
	}
	defer func() { _ = unix.Close(fd) }()
	var st unix.Stat_t
	if err = unix.Fstat(fd, &st); err != nil {
		return nil, 0, err
	}
	if mode = st.Mode & unix.S_IFMT; mode == unix.S_IFDIR || mode == unix.S_IFREG {
		f, err = os.OpenFile(fmt.Sprint("/proc/self/fd/", fd), os.O_RDONLY|unix.O_NONBLOCK|unix.O_NOATIME, 0)
	}
	return f, mode, err
}

// fiemap is the struct of linux/fiemap.h, with space for the answer.
type fiemap struct {
	start, length int64
	_, mapped     uint32
	count, _      uint32
	extents       [extentsAtOnce]struct {
		logical, physical, length int64
		_                         [2]uint64
		flags                     uint32
		_                         [3]uint32
	}
}

const (
	extentsAtOnce = 64
	fiemapRequest = 0xc020660b
	// An extent with one of these flags has no data of its own on the device: FIEMAP_EXTENT_UNKNOWN, NOT_ALIGNED and UNWRITTEN.
	noData = 0x2 | 0x100 | 0x800
)

func visitFile(f *os.File, name string, visit func(Extent)) error {
	for start := int64(0); ; {
		m := fiemap{start: start, length: math.MaxInt64 - start, count: extentsAtOnce}
		if _, _, errno := unix.Syscall(unix.SYS_IOCTL, f.Fd(), fiemapRequest, uintptr(unsafe.Pointer(&m))); errno != 0 {
			return fmt.Errorf("list the extents of %s: %w", name, errno)
		}
		for _, e := range m.extents[:m.mapped] {
			start = e.logical + e.length
			if e.flags&noData == 0 {
				visit(Extent{File: name, Offset: e.physical, Length: e.length})
			}
		}
		if m.mapped < extentsAtOnce {
			return nil
		}
	}
}
