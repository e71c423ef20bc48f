// Package placeholder makes block devices that have a size and hold nothing: loop devices
// over sealed, sparse memory files. They take no memory, refuse writes, and are found again
// by the name of their file after the agent has restarted.
package placeholder

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// Loops are the placeholders of a host, whose sysfs and device nodes are at these paths.
type Loops struct{ Sys, Dev string }

const filePrefix = "distort-standby-"

// attempts bounds how often somebody else may take a free loop device first.
const attempts = 16

// Ensure returns the path of the placeholder with this name, and creates it with this size
// and logical block size in bytes if there is none.
func (l Loops) Ensure(name string, size, blockSize int64) (string, error) {
	if path, err := l.find(name); err != nil || path != "" {
		return path, err
	}
	file, err := unix.MemfdCreate(filePrefix+name, unix.MFD_CLOEXEC|unix.MFD_ALLOW_SEALING)
	if err != nil {
		return "", fmt.Errorf("create a memory file: %w", err)
	}
	defer unix.Close(file)
	if err := unix.Ftruncate(file, size); err != nil {
		return "", fmt.Errorf("give a memory file %d bytes: %w", size, err)
	}
	// The device must open for writing, as the target opens it so; no write may succeed.
	if _, err := unix.FcntlInt(uintptr(file), unix.F_ADD_SEALS, unix.F_SEAL_WRITE); err != nil {
		return "", fmt.Errorf("seal a memory file: %w", err)
	}
	for range attempts {
		var path string
		if path, err = l.attach(&unix.LoopConfig{Fd: uint32(file), Size: uint32(blockSize)}); !errors.Is(err, unix.EBUSY) {
			return path, err
		}
	}
	return "", err
}

func (l Loops) attach(config *unix.LoopConfig) (string, error) {
	var number int
	err := ioctl(filepath.Join(l.Dev, "loop-control"), func(fd int) (err error) {
		number, err = unix.IoctlRetInt(fd, unix.LOOP_CTL_GET_FREE)
		return err
	})
	if err != nil {
		return "", fmt.Errorf("find a free loop device (is the module loop loaded?): %w", err)
	}
	path := filepath.Join(l.Dev, fmt.Sprintf("loop%d", number))
	if err := ioctl(path, func(fd int) error { return unix.IoctlLoopConfigure(fd, config) }); err != nil {
		return "", fmt.Errorf("configure %s: %w", path, err)
	}
	return path, nil
}

// Remove makes sure that there is no placeholder with this name. One that is open goes when
// it is closed.
func (l Loops) Remove(name string) error {
	path, err := l.find(name)
	if err != nil || path == "" {
		return err
	}
	err = ioctl(path, func(fd int) error { return unix.IoctlSetInt(fd, unix.LOOP_CLR_FD, 0) })
	if err != nil && !errors.Is(err, unix.ENXIO) {
		return fmt.Errorf("detach %s: %w", path, err)
	}
	return nil
}

// find returns "" when there is no such placeholder.
func (l Loops) find(name string) (string, error) {
	files, err := filepath.Glob(filepath.Join(l.Sys, "block", "loop*", "loop", "backing_file"))
	for _, file := range files {
		// A device that is detached meanwhile cannot be read, and is none.
		if text, _ := os.ReadFile(file); strings.TrimSpace(string(text)) == "/memfd:"+filePrefix+name+" (deleted)" {
			return filepath.Join(l.Dev, filepath.Base(filepath.Dir(filepath.Dir(file)))), nil
		}
	}
	return "", err
}

func ioctl(path string, call func(fd int) error) error {
	fd, err := unix.Open(path, unix.O_RDWR|unix.O_CLOEXEC, 0)
	if err != nil {
		return &os.PathError{Op: "open", Path: path, Err: err}
	}
	return errors.Join(call(fd), unix.Close(fd))
}
