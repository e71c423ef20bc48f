package inventory

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/distort-io/distort/modules/api/identity"
)

// backingFile returns the path of a loop device's file, which is the device's identity.
// It refuses a loop device through which a drive or a volume would enter the inventory.
func (r *Reader) backingFile(dir string) (string, error) {
	file, err := readAttr(dir, "loop", "backing_file")
	if errors.Is(err, fs.ErrNotExist) || err == nil && file == "" {
		return "", errAbsent // not attached
	}
	if err != nil {
		return "", err
	}
	// A file that was unlinked keeps its data, and its volumes, until it is detached.
	file = strings.TrimSuffix(file, " (deleted)")
	offset, err := readInt(dir, "loop", "offset")
	if err != nil {
		return "", err
	}
	if offset != 0 {
		return "", refusedError(fmt.Sprintf("starts at offset %d of %s; must start at offset 0", offset, file))
	}
	mounts, err := r.hostMounts()
	switch {
	case err != nil:
		return "", err
	case strings.HasPrefix(file, "/dev/") && !strings.HasPrefix(file, "/dev/shm/"):
		return "", refusedError(fmt.Sprintf("is backed by the device %s; must be backed by a regular file", file))
	case r.isVolume(mountOf(file, mounts)):
		return "", refusedError(fmt.Sprintf("is backed by %s, which is on a DISTORT volume; must be backed by a file of the node", file))
	}
	return file, nil
}

// mountOf returns the mount that holds a file. It goes by the path alone, because a
// stat hangs on a filesystem whose device does.
func mountOf(file string, all []mount) mount {
	var found mount
	for _, m := range all {
		if strings.HasPrefix(file, strings.TrimSuffix(m.point, "/")+"/") && len(m.point) >= len(found.point) {
			found = m
		}
	}
	return found
}

// isVolume reports whether a mount is of a DISTORT volume: a dataset, here or over NFS,
// or a namespace of one of DISTORT's subsystems.
func (r *Reader) isVolume(m mount) bool {
	if identity.IsExternalID(filepath.Base(m.source)) || strings.HasPrefix(m.point, identity.ExportRoot+"/") {
		return true
	}
	nqn, _ := readAttr(r.sys("dev", "block", m.dev.String(), "device", "subsysnqn"))
	return strings.HasPrefix(nqn, identity.VolumeNQN(""))
}
