// Package disk reads and writes block devices past the page cache.
package disk

import (
	"context"
	"errors"
	"io"
	"unsafe"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
)

// BlockSize is the unit of the plugin's own small reads and comparisons. It is a multiple of every sector size.
const BlockSize = 4096

// Disk is an open block device. The buffers for its I/O must come from NewBuffer.
type Disk interface {
	io.ReaderAt
	io.WriterAt
	io.Closer
	Sync() error
	Discard(offset, length int64) error
	// Lock waits until nobody else has the device locked. The lock ends when the Disk is closed and has no I/O in flight.
	Lock() error
	// SectorSize returns the size of the smallest possible write, in bytes.
	SectorSize() (int, error)
}

// Host has the block devices of a node. Linux is the real one.
type Host interface {
	Open(path string, write bool) (Disk, error)
	// SectorSize returns the sector size of a device in bytes, without opening it.
	SectorSize(blockdev.Number) (int, error)
	// WithScratch calls use with a new, small device that has this sector size. The device is removed as soon as use
	// has returned and no table has it, also if the process is killed.
	WithScratch(sectorSize int, use func(blockdev.Number) error) error
}

// Use opens a device for reading, and calls use with it. The I/O of use may go on after ctx has ended.
func Use(ctx context.Context, host Host, path string, use func(Disk) error) error {
	d, err := host.Open(path, false)
	if err != nil {
		return err
	}
	return async.Abandonable(ctx, func() error { return errors.Join(use(d), d.Close()) })
}

// ReadBlock reads the block that contains an offset, and drops its content.
func ReadBlock(d Disk, offset int64) error {
	_, err := d.ReadAt(NewBuffer(BlockSize), offset/BlockSize*BlockSize)
	return err
}

// FindReadable returns an offset at which a disk can be read. It tries a few blocks that are far apart.
func FindReadable(d Disk, size int64) (offset int64, err error) {
	for _, offset = range []int64{size - 1, size / 2, 0} {
		err = ReadBlock(d, offset)
		if err == nil {
			break
		}
	}
	return offset, err
}

// NewBuffer returns a buffer that is aligned for direct I/O.
func NewBuffer(size int) []byte {
	buffer := make([]byte, size+BlockSize)
	skip := BlockSize - int(uintptr(unsafe.Pointer(unsafe.SliceData(buffer)))%BlockSize)
	return buffer[skip:][:size]
}
