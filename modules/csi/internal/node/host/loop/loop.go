// Package loop makes read-only loop devices over block devices. A read-only mount of a device
// node does not stop writes, and BLKROSET would stop those of every pod of the node.
package loop

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// Device is a read-only loop device.
type Device struct {
	// Path is its device node.
	Path   string
	Number blockdev.Number
	// Backing is the device that it reads.
	Backing blockdev.Number
	// Detaching: it goes when its last user closes it.
	Detaching bool
}

// Name is that of its device node, such as loop3.
func (d Device) Name() string { return filepath.Base(d.Path) }

// Reads reports whether it stays, and reads a device whose number matches.
func (d Device) Reads(matches func(blockdev.Number) bool) bool {
	return !d.Detaching && matches(d.Backing)
}

// Linux has the loop devices of a host whose sysfs and device nodes are at these paths.
type Linux struct{ Sys, Dev string }

// A loop device is opened through a device node of this prefix, its owner and its backing
// device. sysfs shows that name, so listing opens no device, which could hang.
const nodePrefix = "distort-read-only-"

// attempts bounds how often somebody else may take a free loop device first.
const attempts = 64

// Attach creates a loop device that belongs to owner, a volume's UID, and reads the block
// device with this number past its page cache.
func (l Linux) Attach(owner string, backing blockdev.Number) (Device, error) {
	node := filepath.Join(l.Dev, nodePrefix+owner+"-"+backing.String())
	err := unix.Mknod(node, unix.S_IFBLK|0o400, int(unix.Mkdev(backing.Major, backing.Minor)))
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return Device{}, &os.PathError{Op: "mknod", Path: node, Err: err}
	}
	var path string
	err = withFile(node, unix.O_DIRECT, func(fd int) error {
		blockSize, err := unix.IoctlGetUint32(fd, unix.BLKSSZGET)
		if err != nil {
			return fmt.Errorf("read the block size: %w", err)
		}
		config := &unix.LoopConfig{Fd: uint32(fd), Size: blockSize, Info: unix.LoopInfo64{Flags: unix.LO_FLAGS_READ_ONLY | unix.LO_FLAGS_DIRECT_IO}}
		device, err := l.configureFree(config, os.O_RDONLY)
		if err != nil {
			return err
		}
		path = device.Name()
		return device.Close()
	})
	if err = errors.Join(err, os.Remove(node)); err != nil {
		return Device{}, fmt.Errorf("create a read-only loop device over %s: %w", backing, err)
	}
	return l.read(filepath.Base(path), backing)
}

// configureFree returns the new loop device, opened in this mode. The device can be written only if the mode allows that.
func (l Linux) configureFree(config *unix.LoopConfig, mode int) (*os.File, error) {
	for attempt := 1; ; attempt++ {
		var number int
		err := withFile(filepath.Join(l.Dev, "loop-control"), 0, func(fd int) (err error) {
			number, err = unix.IoctlRetInt(fd, unix.LOOP_CTL_GET_FREE)
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("find a free one (is the module loop loaded?): %w", err)
		}
		device, err := os.OpenFile(filepath.Join(l.Dev, fmt.Sprintf("loop%d", number)), mode, 0)
		if err != nil {
			return nil, err
		}
		if err = unix.IoctlLoopConfigure(int(device.Fd()), config); err == nil {
			return device, nil
		}
		if err = errors.Join(err, device.Close()); !errors.Is(err, unix.EBUSY) || attempt == attempts {
			return nil, fmt.Errorf("configure %s (needs Linux 5.8): %w", device.Name(), err)
		}
	}
}

// List returns the loop devices of an owner.
func (l Linux) List(owner string) ([]Device, error) {
	files, err := filepath.Glob(filepath.Join(l.Sys, "block", "loop*", "loop", "backing_file"))
	if err != nil {
		return nil, err
	}
	var found []Device
	for _, file := range files {
		// Unreadable when it was detached meanwhile.
		text, _ := os.ReadFile(file)
		node := filepath.Base(strings.TrimSuffix(strings.TrimSpace(string(text)), " (deleted)"))
		number, ours := strings.CutPrefix(node, nodePrefix+owner+"-")
		backing, err := blockdev.ParseNumber(number)
		if !ours || err != nil {
			continue
		}
		switch d, err := l.read(filepath.Base(filepath.Dir(filepath.Dir(file))), backing); {
		case err == nil:
			found = append(found, d)
		case !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, unix.ENODEV):
			return nil, err
		}
	}
	return found, nil
}

func (l Linux) read(name string, backing blockdev.Number) (Device, error) {
	autoclear, err := os.ReadFile(filepath.Join(l.Sys, "block", name, "loop", "autoclear"))
	if err != nil {
		return Device{}, err
	}
	dev, err := os.ReadFile(filepath.Join(l.Sys, "block", name, "dev"))
	if err != nil {
		return Device{}, err
	}
	number, err := blockdev.ParseNumber(strings.TrimSpace(string(dev)))
	return Device{Path: filepath.Join(l.Dev, name), Number: number, Backing: backing, Detaching: strings.TrimSpace(string(autoclear)) == "1"}, err
}

// Refresh gives a loop device the size of its backing device, and drops what it has cached.
func (Linux) Refresh(d Device) error {
	err := withFile(d.Path, 0, func(fd int) error {
		return errors.Join(unix.IoctlSetInt(fd, unix.LOOP_SET_CAPACITY, 0), unix.IoctlSetInt(fd, unix.BLKFLSBUF, 0))
	})
	if err != nil {
		return fmt.Errorf("refresh %s: %w", d.Path, err)
	}
	return nil
}

// Detach removes a loop device. One that is open goes when it is closed.
func (Linux) Detach(d Device) error {
	err := withFile(d.Path, 0, func(fd int) error { return unix.IoctlSetInt(fd, unix.LOOP_CLR_FD, 0) })
	if err != nil && !errors.Is(err, unix.ENXIO) {
		return fmt.Errorf("detach %s: %w", d.Path, err)
	}
	return nil
}

func withFile(path string, flags int, do func(fd int) error) error {
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_CLOEXEC|flags, 0)
	if err != nil {
		return &os.PathError{Op: "open", Path: path, Err: err}
	}
	return errors.Join(do(fd), unix.Close(fd))
}
