package layout

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// moveFiles can be repeated after a crash, since each rename is atomic.
func moveFiles(root, home string) error {
	entries, err := os.ReadDir(root)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		name := entry.Name()
		if name == home || isUnusedLostAndFound(root, name) {
			continue
		}
		if err := os.Rename(filepath.Join(root, name), filepath.Join(root, home, filesDir, name)); err != nil {
			return err
		}
	}
	return nil
}

// isUnusedLostAndFound recognizes the directory that e2fsck needs in the root.
func isUnusedLostAndFound(root, name string) bool {
	if name != "lost+found" {
		return false
	}
	entries, err := os.ReadDir(filepath.Join(root, name))
	return err == nil && len(entries) == 0
}

// maxAttribute is the limit of Linux for the value of an extended attribute, and for the list of their names.
const maxAttribute = 64 << 10

// copyAttributes gives a directory the owner, the mode and the extended attributes of another. ACLs are among those.
func copyAttributes(from, to string) error {
	var stat unix.Stat_t
	if err := unix.Stat(from, &stat); err != nil {
		return err
	}
	buffer := make([]byte, maxAttribute)
	length, err := unix.Listxattr(from, buffer)
	if err != nil {
		return fmt.Errorf("list the attributes of %s: %w", from, err)
	}
	for _, name := range strings.FieldsFunc(string(buffer[:length]), func(r rune) bool { return r == 0 }) {
		length, err := unix.Getxattr(from, name, buffer)
		if err == nil {
			err = unix.Setxattr(to, name, buffer[:length], 0)
		}
		if err != nil && !errors.Is(err, unix.ENOTSUP) { // a mount with an SELinux context has no labels to set
			return fmt.Errorf("copy attribute %s of %s: %w", name, from, err)
		}
	}
	return errors.Join(unix.Chown(to, int(stat.Uid), int(stat.Gid)), unix.Chmod(to, stat.Mode&^unix.S_IFMT))
}
