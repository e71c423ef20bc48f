package initiator

import (
	"encoding/binary"
	"errors"
	"io/fs"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// The monitor reads thousands of attributes a minute. Package os takes ten system calls for one, since it
// adds each file of sysfs to its poller, and it needs one more to tell the inode of a directory's entry.

// All of sysfs is read through these; a test counts their calls.
var readFile, readDir = readAttribute, readEntries

// pageSize is the most that an attribute has.
const pageSize = 4096

// withFile calls read again if a signal has interrupted it.
func withFile(path string, read func(fd int) error) error {
	for {
		fd, err := unix.Open(path, unix.O_RDONLY|unix.O_CLOEXEC, 0)
		if err == nil {
			err = errors.Join(read(fd), unix.Close(fd))
		}
		if err == nil {
			return nil
		} else if !errors.Is(err, unix.EINTR) {
			return &fs.PathError{Op: "read", Path: path, Err: err}
		}
	}
}

func readAttribute(path string) (text string, err error) {
	err = withFile(path, func(fd int) error {
		var buffer [pageSize]byte
		n, err := unix.Read(fd, buffer[:])
		text = string(buffer[:max(n, 0)])
		return err
	})
	return text, err
}

// entry is one of a directory.
type entry struct {
	name  string
	inode uint64
}

// readEntries returns those that do not begin with a dot, sorted by name.
func readEntries(dir string) (found []entry, err error) {
	const lengthAt, nameAt = 16, 19 // in a struct linux_dirent64, which begins with the inode
	err = withFile(dir, func(fd int) error {
		var buffer [pageSize]byte
		for found = nil; ; {
			n, err := unix.Getdents(fd, buffer[:])
			if n <= 0 {
				return err
			}
			for rest := buffer[:n]; len(rest) > 0; rest = rest[binary.NativeEndian.Uint16(rest[lengthAt:]):] {
				if rest[nameAt] != '.' {
					found = append(found, entry{unix.ByteSliceToString(rest[nameAt:]), binary.NativeEndian.Uint64(rest)})
				}
			}
		}
	})
	slices.SortFunc(found, func(a, b entry) int { return strings.Compare(a.name, b.name) })
	return found, err
}

func isSysfs(dir string) bool {
	var stat unix.Statfs_t
	return unix.Statfs(dir, &stat) == nil && stat.Type == unix.SYSFS_MAGIC
}
