package loop

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// WithScratch calls use with a new loop device over memory. Its size costs nothing, because nothing is written to it.
// The kernel removes the device when use has returned and nothing else has it open.
func (l Linux) WithScratch(sectorSize int, size int64, use func(blockdev.Number) error) error {
	device, err := l.openScratch(sectorSize, size)
	if err != nil {
		return fmt.Errorf("create a loop device with sectors of %d bytes: %w", sectorSize, err)
	}
	defer device.Close()
	var status unix.Stat_t
	if err := unix.Fstat(int(device.Fd()), &status); err != nil {
		return &os.PathError{Op: "stat", Path: device.Name(), Err: err}
	}
	return use(blockdev.Number{Major: unix.Major(status.Rdev), Minor: unix.Minor(status.Rdev)})
}

func (l Linux) openScratch(sectorSize int, size int64) (*os.File, error) {
	memory, err := unix.MemfdCreate("distort-scratch", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, err
	}
	defer unix.Close(memory) // the loop device has its own reference
	if err := unix.Ftruncate(memory, size); err != nil {
		return nil, err
	}
	config := &unix.LoopConfig{Fd: uint32(memory), Size: uint32(sectorSize), Info: unix.LoopInfo64{Flags: unix.LO_FLAGS_AUTOCLEAR}}
	return l.configureFree(config, os.O_RDWR)
}
