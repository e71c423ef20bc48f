// Package layout keeps the files of a shared volume apart from what its NFS server stores on it.
//
// The server moves all files from the root of the filesystem to .distort-XXXXXXXX/files, and exports only that. An extended
// attribute of the root names the directory. Snapshots and clones have it too, so their pods get the same directory.
// docs/explanation/shared-volumes.md describes this format.
package layout

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"golang.org/x/sys/unix"
)

// Marker is the extended attribute of the root. Neither unprivileged pods nor NFS clients can write one of this namespace.
const Marker = "trusted.distort.layout"

// movingSuffix ends the marker's value until all files have been moved.
const movingSuffix = " moving"

var markerValue = regexp.MustCompile(`^(\.distort-[0-9a-f]{8})(` + movingSuffix + `)?$`)

const filesDir = "files"

// Files returns the directory that pods get, relative to the root. It is "." on a filesystem that was never shared.
// Files finishes a move that was interrupted.
func Files(root string) (string, error) {
	home, moving, err := readMarker(root)
	if err != nil || home == "" {
		return ".", err
	}
	files := filepath.Join(home, filesDir)
	if err := errors.Join(checkDir(root, home), checkDir(root, files)); err != nil {
		return "", err
	}
	if !moving {
		return files, nil
	}
	if err := moveFiles(root, home); err != nil {
		return "", fmt.Errorf("move the files of the volume to %s: %w", files, err)
	}
	return files, writeMarker(root, home)
}

// Dirs are absolute paths.
type Dirs struct {
	// Files is what clients get, and State what only the server uses.
	Files, State string
}

// Prepare gives a filesystem the layout, unless it has it. It removes the state of other servers, which a copy has.
func Prepare(root, server string) (Dirs, error) {
	if err := begin(root); err != nil {
		return Dirs{}, fmt.Errorf("create the directories of the server: %w", err)
	}
	files, err := Files(root)
	if err != nil {
		return Dirs{}, err
	}
	home := filepath.Dir(files)
	if err := removeOtherStates(filepath.Join(root, home), server); err != nil {
		return Dirs{}, err
	}
	state := filepath.Join(home, server)
	if err := os.MkdirAll(filepath.Join(root, state), 0o700); err != nil {
		return Dirs{}, err
	}
	return Dirs{Files: filepath.Join(root, files), State: filepath.Join(root, state)}, checkDir(root, state)
}

// begin writes the marker last, so that a volume without free space stays as it is.
func begin(root string) error {
	if home, _, err := readMarker(root); err != nil || home != "" {
		return err
	}
	removeUnmarked(root)
	var random [4]byte
	_, _ = rand.Read(random[:]) // it never fails
	home := fmt.Sprintf(".distort-%x", random)
	if err := os.Mkdir(filepath.Join(root, home), 0o700); err != nil {
		return err
	}
	files := filepath.Join(root, home, filesDir)
	err := os.Mkdir(files, 0o700)
	if err == nil {
		err = copyAttributes(root, files)
	}
	if err != nil {
		return errors.Join(err, os.RemoveAll(filepath.Join(root, home)))
	}
	return writeMarker(root, home+movingSuffix)
}

// removeUnmarked removes the empty directories of a begin that was interrupted.
func removeUnmarked(root string) {
	all, _ := filepath.Glob(filepath.Join(root, ".distort-????????", filesDir)) // the pattern is valid
	for _, files := range all {
		if checkDir("", filepath.Dir(files)) == nil && unix.Rmdir(files) == nil {
			_ = unix.Rmdir(filepath.Dir(files)) // it stays if it has more
		}
	}
}

func removeOtherStates(home, server string) error {
	entries, err := os.ReadDir(home)
	for _, entry := range entries {
		if name := entry.Name(); name != filesDir && name != server {
			err = errors.Join(err, os.RemoveAll(filepath.Join(home, name)))
		}
	}
	return err
}

// checkDir refuses a symbolic link, which could lead a mount out of the volume.
func checkDir(root, dir string) error {
	info, err := os.Lstat(filepath.Join(root, dir))
	if err == nil && !info.IsDir() {
		return fmt.Errorf("%s on the volume is not a directory", dir)
	}
	return err
}

func readMarker(root string) (home string, moving bool, _ error) {
	value := make([]byte, 64)
	length, err := unix.Getxattr(root, Marker, value)
	if errors.Is(err, unix.ENODATA) || errors.Is(err, unix.ENOTSUP) {
		return "", false, nil
	}
	if err != nil {
		return "", false, fmt.Errorf("read attribute %s of %s: %w", Marker, root, err)
	}
	parts := markerValue.FindStringSubmatch(string(value[:length]))
	if parts == nil {
		return "", false, fmt.Errorf("attribute %s of %s has the unknown value %q", Marker, root, value[:length])
	}
	return parts[1], parts[2] != "", nil
}

// writeMarker makes all earlier changes durable first.
func writeMarker(root, value string) error {
	dir, err := os.Open(root)
	if err != nil {
		return err
	}
	defer dir.Close()
	if err := unix.Syncfs(int(dir.Fd())); err != nil {
		return fmt.Errorf("flush %s: %w", root, err)
	}
	if err := unix.Fsetxattr(int(dir.Fd()), Marker, []byte(value), 0); err != nil {
		return fmt.Errorf("write attribute %s of %s: %w", Marker, root, err)
	}
	return dir.Sync()
}
