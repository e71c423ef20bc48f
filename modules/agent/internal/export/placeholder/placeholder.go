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
	"sync"

	"golang.org/x/sys/unix"
)

// Loops are the placeholders of a host, whose sysfs and device nodes are at these paths.
type Loops struct {
	Sys, Dev string

	mu sync.Mutex
	// devices has the kernel's names of the placeholders, such as loop3. Only this process creates any, so
	// all loop devices are read once.
	devices map[string]string
}

const filePrefix = "distort-standby-"

// attempts bounds how often somebody else may take a free loop device first.
const attempts = 16

// Ensure returns the path of the placeholder with this name, and creates it with this size
// and logical block size in bytes if there is none.
func (l *Loops) Ensure(name string, size, blockSize int64) (string, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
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
	var path string
	for range attempts {
		if path, err = l.attach(&unix.LoopConfig{Fd: uint32(file), Size: uint32(blockSize)}); !errors.Is(err, unix.EBUSY) {
			break
		}
	}
	if err == nil {
		l.devices[name] = filepath.Base(path)
	}
	return path, err
}

func (l *Loops) attach(config *unix.LoopConfig) (string, error) {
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
func (l *Loops) Remove(name string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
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
func (l *Loops) find(name string) (string, error) {
	if l.devices == nil {
		dirs, err := filepath.Glob(filepath.Join(l.Sys, "block", "loop*"))
		if err != nil {
			return "", err
		}
		l.devices = map[string]string{}
		for _, dir := range dirs {
			l.devices[l.nameOf(filepath.Base(dir))] = filepath.Base(dir)
		}
	}
	if device, known := l.devices[name]; known && l.nameOf(device) == name {
		return filepath.Join(l.Dev, device), nil
	}
	delete(l.devices, name)
	return "", nil
}

// nameOf returns "" for a loop device that is no placeholder.
func (l *Loops) nameOf(device string) string {
	text, _ := os.ReadFile(filepath.Join(l.Sys, "block", device, "loop", "backing_file")) // a detached device has none
	if name, ours := strings.CutPrefix(string(text), "/memfd:"+filePrefix); ours {
		return strings.TrimSuffix(name, " (deleted)\n")
	}
	return ""
}

func ioctl(path string, call func(fd int) error) error {
	fd, err := unix.Open(path, unix.O_RDWR|unix.O_CLOEXEC, 0)
	if err != nil {
		return &os.PathError{Op: "open", Path: path, Err: err}
	}
	return errors.Join(call(fd), unix.Close(fd))
}
