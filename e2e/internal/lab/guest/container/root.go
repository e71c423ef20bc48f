package container

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestspec"
)

// scratch gets a tmpfs that only this container sees, for its root and what it writes there.
const scratch = guestspec.RunDir + "/container"

// characterDevices are those that every container has, by their minor number of major 1.
var characterDevices = map[string]uint32{"null": 3, "zero": 5, "full": 7, "random": 8, "urandom": 9}

// enterRoot assembles the container's file system and makes it the root.
func enterRoot(spec Spec) error {
	defer unix.Umask(unix.Umask(0))
	// Sources are cloned while they still share mounts with the node's.
	slices.SortStableFunc(spec.Mounts, func(a, b Mount) int { return cmp.Compare(len(a.Target), len(b.Target)) })
	var trees []int
	for _, m := range spec.Mounts {
		if m.Create != 0 {
			if err := os.MkdirAll(m.Source, fs.FileMode(m.Create)); err != nil {
				return err
			}
		}
		tree, err := unix.OpenTree(unix.AT_FDCWD, m.Source, unix.OPEN_TREE_CLONE|unix.OPEN_TREE_CLOEXEC|unix.AT_RECURSIVE)
		if err != nil {
			return fmt.Errorf("mount %s: %w", m.Source, err)
		}
		trees = append(trees, tree)
	}
	if err := unix.Mount("", "/", "", unix.MS_PRIVATE|unix.MS_REC, ""); err != nil {
		return fmt.Errorf("stop sharing mounts: %w", err)
	}
	root, err := mountImage(spec)
	if err != nil {
		return err
	}
	if err := Pivot(root); err != nil {
		return err
	}
	for _, file := range spec.Files {
		if err := errors.Join(os.MkdirAll(filepath.Dir(file.Path), 0o755), os.WriteFile(file.Path, []byte(file.Content), fs.FileMode(file.Mode))); err != nil {
			return err
		}
	}
	for i, m := range spec.Mounts {
		if err := attach(trees[i], m); err != nil {
			return fmt.Errorf("mount %s at %s: %w", m.Source, m.Target, err)
		}
	}
	if spec.ReadOnlyRoot {
		return unix.Mount("", "/", "", unix.MS_REMOUNT|unix.MS_BIND|unix.MS_RDONLY, "")
	}
	return nil
}

// mountImage returns the directory with the image, /proc and /dev.
func mountImage(spec Spec) (string, error) {
	root, upper, work := scratch+"/root", scratch+"/upper", scratch+"/work"
	if err := MountNew("tmpfs", scratch, "mode=755"); err != nil {
		return "", err
	}
	if err := errors.Join(os.Mkdir(upper, 0o755), os.Mkdir(work, 0o755)); err != nil {
		return "", err
	}
	if err := MountNew("overlay", root, "lowerdir="+strings.Join(spec.Layers, ":")+",upperdir="+upper+",workdir="+work); err != nil {
		return "", err
	}
	if err := errors.Join(MountNew("proc", root+"/proc", ""), MountNew("tmpfs", root+"/dev", "mode=755")); err != nil {
		return "", err
	}
	for name, minor := range characterDevices {
		if err := unix.Mknod(root+"/dev/"+name, unix.S_IFCHR|0o666, int(unix.Mkdev(1, minor))); err != nil {
			return "", fmt.Errorf("create /dev/%s: %w", name, err)
		}
	}
	for _, device := range spec.Devices {
		if err := copyDeviceNode(device.Source, root+device.Target); err != nil {
			return "", fmt.Errorf("create %s for %s: %w", device.Target, device.Source, err)
		}
	}
	return root, nil
}

// copyDeviceNode creates a node for the same device. The image may lack its directory.
func copyDeviceNode(source, target string) error {
	var device unix.Stat_t
	if err := unix.Stat(source, &device); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
		return err
	}
	return unix.Mknod(target, device.Mode, int(device.Rdev))
}

// attach mounts a cloned tree.
func attach(tree int, m Mount) error {
	var source unix.Stat_t
	if err := unix.Fstat(tree, &source); err != nil {
		return err
	}
	var err error
	if source.Mode&unix.S_IFMT == unix.S_IFDIR {
		err = os.MkdirAll(m.Target, 0o755)
	} else {
		err = errors.Join(os.MkdirAll(filepath.Dir(m.Target), 0o755), os.WriteFile(m.Target, nil, 0o644))
	}
	if err != nil {
		return err
	}
	if err := unix.MoveMount(tree, "", unix.AT_FDCWD, m.Target, unix.MOVE_MOUNT_F_EMPTY_PATH|unix.MOVE_MOUNT_T_SYMLINKS); err != nil {
		return err
	}
	if !m.Shared {
		if err := unix.Mount("", m.Target, "", unix.MS_PRIVATE|unix.MS_REC, ""); err != nil {
			return err
		}
	}
	if m.ReadOnly {
		return unix.Mount("", m.Target, "", unix.MS_REMOUNT|unix.MS_BIND|unix.MS_RDONLY, "")
	}
	return nil
}

// MountNew mounts a file system that has no device, and creates the directory for it.
func MountNew(kind, target, options string) error {
	if err := os.MkdirAll(target, 0o755); err != nil {
		return err
	}
	if err := unix.Mount(kind, target, kind, 0, options); err != nil {
		return fmt.Errorf("mount %s at %s: %w", kind, target, err)
	}
	return nil
}

// Pivot makes a mount the root of this mount namespace, and unmounts all that is outside of it.
func Pivot(root string) error {
	if err := os.Chdir(root); err != nil {
		return err
	}
	if err := unix.PivotRoot(".", "."); err != nil {
		return fmt.Errorf("make %s the root: %w", root, err)
	}
	if err := unix.Unmount(".", unix.MNT_DETACH); err != nil {
		return fmt.Errorf("unmount the former root: %w", err)
	}
	return os.Chdir("/")
}
