package blockdev

import (
	"errors"
	"io/fs"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// ReadAttribute reads a file of sysfs with three system calls. Package os takes ten, since it adds the file to its poller.
func ReadAttribute(path string) (text string, err error) {
	err = WithFile(path, func(fd int) error {
		var buffer [256]byte
		for text = ""; ; {
			n, err := unix.Read(fd, buffer[:])
			text += string(buffer[:max(n, 0)])
			if n < len(buffer) {
				return err
			}
		}
	})
	return text, err
}

// WithFile opens a file for reading, and calls read again if a signal has interrupted it.
func WithFile(path string, read func(fd int) error) error {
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

// SectorSize reads the logical block size of a device. sys is where sysfs is mounted.
func SectorSize(sys string, device Number) (int, error) {
	text, err := ReadAttribute(filepath.Join(sys, "dev", "block", device.String(), "queue", "logical_block_size"))
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(strings.TrimSpace(text))
}
