package initiator

import (
	"encoding/binary"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// All of sysfs is read through these; a test counts their calls.
var readFile, pollFile, readDir = blockdev.ReadAttribute, (*blockdev.Polled).Read, readEntries

// entry is one of a directory.
type entry struct {
	name  string
	inode uint64
}

// readEntries returns those that do not begin with a dot, sorted by name. Package os needs a system call for each inode.
func readEntries(dir string) (found []entry, err error) {
	const lengthAt, nameAt = 16, 19 // in a struct linux_dirent64, which begins with the inode
	err = blockdev.WithFile(dir, func(fd int) error {
		var buffer [4096]byte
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
