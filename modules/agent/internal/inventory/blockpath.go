package inventory

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"

	"golang.org/x/sys/unix"
)

// maxBlockPath is the limit of NVMeDevice.spec.blockDevicePath.
const maxBlockPath = 512

var blockPath = regexp.MustCompile(`^/dev/[!-~]+$`)

// CheckBlockDevicePath returns the rule that a path of Config.BlockDevices breaks on
// every node, or nil.
func CheckBlockDevicePath(path string) error {
	switch {
	case !strings.HasPrefix(path, "/dev/"):
		return errors.New("must be an absolute path below /dev, such as /dev/disk/by-id/NAME")
	case !blockPath.MatchString(path) || len(path) > maxBlockPath:
		return fmt.Errorf("must be at most %d printable ASCII characters without spaces", maxBlockPath)
	case filepath.Clean(path) != path:
		return fmt.Errorf("must be in canonical form, %s", filepath.Clean(path))
	}
	return nil
}

// deviceNumber returns the number of the block device that a path leads to.
func deviceNumber(path string) (DevNum, error) {
	var st unix.Stat_t
	if err := unix.Stat(path, &st); err != nil {
		return DevNum{}, &fs.PathError{Op: "stat", Path: path, Err: err}
	}
	if st.Mode&unix.S_IFMT != unix.S_IFBLK {
		return DevNum{}, errors.New("is not a block device")
	}
	return DevNum{Major: unix.Major(st.Rdev), Minor: unix.Minor(st.Rdev)}, nil
}

// stable reports whether the path can lead to the same disk after a reboot. Kernel
// names, device numbers and sequence numbers depend on the order of detection.
func stable(path, kernelName string) bool {
	return path != "/dev/"+kernelName && !strings.HasPrefix(path, "/dev/block/") && !strings.HasPrefix(path, "/dev/disk/by-diskseq/")
}
