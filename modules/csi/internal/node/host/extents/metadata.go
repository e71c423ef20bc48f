package extents

import (
	"math"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

// MetadataName stands for the file in the extents of WalkMetadata.
const MetadataName = "(filesystem metadata)"

// record is struct fsmap of linux/fsmap.h, and fsmap is struct fsmap_head with space for the answer.
type record struct {
	device, flags                   uint32
	physical, owner, offset, length int64
	_                               [3]uint64
}

type fsmap struct {
	_, _           uint32
	count, entries uint32
	_              [6]uint64
	low, high      record
	records        [extentsAtOnce]record
}

const fsmapRequest = 0xc0c0583b

// WalkMetadata visits the parts of an ext4 that have a fixed place, and so are never discarded: superblocks, bitmaps and inode tables.
// The kernel does not tell its journal and its extent trees from blocks that are allocated and not yet written. xfs allocates all
// its metadata like data, and writes it much later, so nothing of it is visited.
func WalkMetadata(dir *os.File, visit func(Extent)) error {
	var st unix.Statfs_t
	if err := unix.Fstatfs(int(dir.Fd()), &st); err != nil || st.Type != unix.EXT4_SUPER_MAGIC {
		return err
	}
	m := fsmap{count: extentsAtOnce, high: record{device: math.MaxUint32, flags: math.MaxUint32, physical: -1, owner: -1, offset: -1}}
	for {
		if _, _, errno := unix.Syscall(unix.SYS_IOCTL, dir.Fd(), fsmapRequest, uintptr(unsafe.Pointer(&m))); errno != 0 {
			return os.NewSyscallError("FS_IOC_GETFSMAP", errno)
		}
		for _, r := range m.records[:m.entries] {
			m.low = r
			if r.owner>>32 != 0 { // free space and unknown owners have no type
				visit(Extent{File: MetadataName, Offset: r.physical, Length: r.length})
			}
		}
		if m.entries < extentsAtOnce {
			return nil
		}
	}
}
