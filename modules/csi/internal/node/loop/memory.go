package loop

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/blockdev"
)

// InMemory creates a writable loop device with this content. It outlives this process, and goes
// when the Closer and all that have opened it since have closed it.
func (l Linux) InMemory(name string, content []byte) (_ blockdev.Number, _ io.Closer, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("create a loop device in memory: %w", err)
		}
	}()
	fd, err := unix.MemfdCreate(name, unix.MFD_CLOEXEC)
	if err != nil {
		return blockdev.Number{}, nil, err
	}
	memory := os.NewFile(uintptr(fd), name)
	defer memory.Close()
	if _, err := memory.Write(content); err != nil {
		return blockdev.Number{}, nil, err
	}
	device, err := l.configureFree(&unix.LoopConfig{Fd: uint32(fd), Info: unix.LoopInfo64{Flags: unix.LO_FLAGS_AUTOCLEAR}}, os.O_RDWR)
	if err != nil {
		return blockdev.Number{}, nil, err
	}
	d, err := l.read(filepath.Base(device.Name()), blockdev.Number{})
	if err != nil {
		return blockdev.Number{}, nil, errors.Join(err, device.Close())
	}
	return d.Number, device, nil
}
