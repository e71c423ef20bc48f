package inventory

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// rawUses finds the uses of devices as raw volumes, by the paths that procfs and sysfs show. A loop
// device on a bind mount is not listed, since the mount is.
func (r *Reader) rawUses(of []member, mounts []mount) ([]Use, error) {
	loops, err := r.attachedLoops()
	if err != nil {
		return nil, err
	}
	devices := mountOf("/dev/null", mounts)
	var uses []Use
	for _, d := range r.withDisk(of) {
		for _, m := range mounts {
			// The /dev of a node that is a container is no devtmpfs, and has a mount for each device of its host.
			hasDeviceNodes := m.filesystem == "devtmpfs" || m.dev == devices.dev
			if hasDeviceNodes && m.root == "/"+d.name && m.point != "/dev/"+d.name {
				uses = append(uses, Use{d.name, UsedByBindMount, "at " + m.point})
			}
		}
		for _, l := range loops {
			if l.file == "/dev/"+d.name {
				uses = append(uses, Use{d.name, UsedByLoop, "by " + l.name})
			}
		}
	}
	return uses, nil
}

// withDisk adds its disk to a partition that is a drive of its own. Whoever has the disk as a raw volume has the partition too.
func (r *Reader) withDisk(family []member) []member {
	if _, spare := r.spares.Load(family[0].name); !spare {
		return family
	}
	dir, err := filepath.EvalSymlinks(family[0].dir)
	if err != nil {
		return family // the partition is gone
	}
	dir = filepath.Dir(dir)
	dev, err := readDevNum(dir, "dev")
	if err != nil {
		return family // the disk is gone
	}
	return append(slices.Clone(family), member{filepath.Base(dir), dir, dev})
}

// attachedLoop is a loop device, and the path of its backing file.
type attachedLoop struct{ name, file string }

func (r *Reader) attachedLoops() ([]attachedLoop, error) {
	entries, err := os.ReadDir(r.sys("block"))
	if err != nil {
		return nil, fmt.Errorf("list loop devices: %w", err)
	}
	var loops []attachedLoop
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), "loop") {
			continue
		}
		file, err := readAttr(r.sys("block", e.Name(), "loop", "backing_file"))
		if isDetached(err) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("list loop devices: %w", err)
		}
		loops = append(loops, attachedLoop{e.Name(), file})
	}
	return loops, nil
}

// isDetached reports whether an error says that a loop device has no backing file, or is gone.
func isDetached(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.ENODEV) || errors.Is(err, unix.ENXIO)
}

// loopsByNumber finds the loop devices over a device or a partition of it, whichever device node they were attached through.
func (r *Reader) loopsByNumber(device string) ([]Use, error) {
	family, err := r.family(device)
	if err != nil {
		return nil, err
	}
	loops, err := r.attachedLoops()
	if err != nil {
		return nil, err
	}
	mounts, err := r.hostMounts()
	if err != nil {
		return nil, err
	}
	var uses []Use
	for _, l := range loops {
		// The kernel answers with a stat of the backing file.
		if mountOf(l.file, mounts).mayHang() {
			continue
		}
		backing, err := backingDevice(filepath.Join(r.roots.Dev, l.name))
		if isDetached(err) {
			continue
		}
		if err != nil {
			return nil, err
		}
		for _, d := range r.withDisk(family) {
			if d.dev == backing {
				uses = append(uses, Use{d.name, UsedByLoop, "by " + l.name})
			}
		}
	}
	return uses, nil
}

// mayHang reports whether a stat of a file in this mount may wait for a server.
func (m mount) mayHang() bool {
	kind, _, _ := strings.Cut(m.filesystem, ".")
	return slices.Contains([]string{"nfs", "nfs4", "cifs", "smb3", "ceph", "lustre", "9p", "virtiofs", "fuse", "fuseblk"}, kind)
}

// backingDevice returns the number of the block device behind a loop device. It is zero for a regular file.
func backingDevice(path string) (DevNum, error) {
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return DevNum{}, &fs.PathError{Op: "open", Path: path, Err: err}
	}
	defer unix.Close(fd)
	status, err := unix.IoctlLoopGetStatus64(fd)
	if errors.Is(err, unix.EIO) || errors.Is(err, unix.ESTALE) || errors.Is(err, unix.ENOTCONN) {
		return DevNum{}, nil // it is a file of a filesystem that has failed: a local one, NFS or FUSE
	}
	if err != nil {
		return DevNum{}, &fs.PathError{Op: "read the status of", Path: path, Err: err}
	}
	return DevNum{Major: unix.Major(status.Rdevice), Minor: unix.Minor(status.Rdevice)}, nil
}
