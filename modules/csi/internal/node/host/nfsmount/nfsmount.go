// Package nfsmount changes the kernel's settings for an NFS mount.
package nfsmount

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// Sysfs is where sysfs is mounted. A mount is named by its device number.
type Sysfs string

// dirtyPercent is the part of the node's limit for dirty pages that one mount may use.
const dirtyPercent = "5"

// LimitDirtyPages keeps a mount from using up the node's limit. A server on the same node needs dirty pages of its own
// to write those of the mount, and nfsd guards against that only for clients that connect from a loopback address.
func (s Sysfs) LimitDirtyPages(mount blockdev.Number) error {
	dir := filepath.Join(string(s), "class/bdi", mount.String())
	if err := write(filepath.Join(dir, "max_ratio"), dirtyPercent); err != nil {
		return err
	}
	// Before Linux 6.2 the limit applies only when the node nears its own.
	if err := write(filepath.Join(dir, "strict_limit"), "1"); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Shutdown fails all present and later requests of a mount. It needs Linux 6.5, and returns fs.ErrNotExist before that.
func (s Sysfs) Shutdown(mount blockdev.Number) error {
	return write(filepath.Join(string(s), "fs/nfs", mount.String(), "shutdown"), "1")
}

func write(path, value string) error {
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = file.WriteString(value)
	return errors.Join(err, file.Close())
}
