package filesystem

import (
	"github.com/moby/sys/mountinfo"

	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/share"
)

// Mount is one line of /proc/self/mountinfo (proc_pid_mountinfo(5)).
type Mount struct {
	// Number is the filesystem's device.
	Number blockdev.Number
	// Root is the directory or file of the filesystem that is mounted.
	Root string
	// Path is where it is mounted.
	Path string
	// Options are those of this mount, not of the filesystem.
	Options []string
	// FSType is the filesystem's type.
	FSType string
	// Source is the device name at the time of the mount.
	Source string
	// SuperOptions are those of the filesystem.
	SuperOptions []string
}

// ReadOnly reports whether writes through this mount are refused.
func (m Mount) ReadOnly() bool {
	return slices.Contains(m.Options, "ro") || slices.Contains(m.SuperOptions, "ro")
}

// FailedReadOnly reports whether the filesystem refuses writes although it was
// mounted for them: ext4 does that to itself after an error,
// and says so in its own options while those of the mount stay. Since Linux 6.15
// it says emergency_ro; from 6.12 on until then it says nothing (Host.Errors).
func (m Mount) FailedReadOnly() bool {
	return slices.Contains(m.SuperOptions, "emergency_ro") || slices.Contains(m.SuperOptions, "ro") && !slices.Contains(m.Options, "ro")
}

// DeviceNode is the name of the device node that is mounted, for example
// nvme1n1, or empty when the mount is something else.
func (m Mount) DeviceNode() string {
	if m.FSType != "devtmpfs" && m.FSType != "tmpfs" || m.Root == "/" {
		return ""
	}
	return filepath.Base(m.Root)
}

// String is for messages.
func (m Mount) String() string {
	return fmt.Sprintf("%s (%s %s, root %s) at %s", m.Source, m.FSType, m.Number, m.Root, m.Path)
}

// parseMountinfo reads the text of mountinfo, in order: of two mounts at one
// path the later covers the earlier.
func parseMountinfo(text string) ([]Mount, error) {
	all, err := mountinfo.GetMountsFromReader(strings.NewReader(text), nil)
	if err != nil {
		return nil, fmt.Errorf("read the mount table: %w", err)
	}
	var mounts []Mount
	for _, m := range all {
		mounts = append(mounts, Mount{
			Number: blockdev.Number{Major: uint32(m.Major), Minor: uint32(m.Minor)}, Root: m.Root, Path: m.Mountpoint,
			Options: strings.Split(m.Options, ","), FSType: m.FSType, Source: share.WithoutKey(m.Source), SuperOptions: strings.Split(m.VFSOptions, ","),
		})
	}
	return mounts, nil
}
