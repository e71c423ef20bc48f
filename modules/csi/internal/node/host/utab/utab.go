// Package utab tells the host that mounts need the network.
//
// systemd unmounts a filesystem before it stops the network only if the mount has the option _netdev.
// The kernel does not keep that option. libmount reads it from the host's /run/mount/utab.
package utab

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
)

// ours ends the lines of this package. libmount keeps both fields when it rewrites the file.
const ours = " ATTRS=storage.distort.io OPTS=_netdev"

const fileMode = 0o644

var escape = strings.NewReplacer(`\`, `\134`, " ", `\040`, "\t", `\011`, "\n", `\012`)

// Dir is where the host's /run/mount is.
type Dir string

// Set gives exactly these mounts the option _netdev, and leaves the lines of other programs as they are.
func (d Dir) Set(mounts []filesystem.Mount) error {
	if err := d.set(mounts); err != nil {
		return fmt.Errorf("mark mounts as _netdev: %w", err)
	}
	return nil
}

func (d Dir) set(mounts []filesystem.Mount) error {
	path := filepath.Join(string(d), "utab")
	// libmount before 2.40 takes the closing of this file, opened for reading, as the sign of a change.
	lock, err := os.OpenFile(path+".lock", os.O_RDONLY|os.O_CREATE, fileMode)
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := unix.Flock(int(lock.Fd()), unix.LOCK_EX); err != nil {
		return err
	}
	old, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	var text strings.Builder
	for line := range strings.Lines(string(old)) {
		if line = strings.TrimSuffix(line, "\n"); !strings.HasSuffix(line, ours) {
			fmt.Fprintln(&text, line)
		}
	}
	for _, m := range mounts {
		fmt.Fprintf(&text, "SRC=%s TARGET=%s ROOT=%s%s\n", escape.Replace(m.Source), escape.Replace(m.Path), escape.Replace(m.Root), ours)
	}
	if text.String() == string(old) {
		return nil
	}
	if err := os.WriteFile(path+".distort", []byte(text.String()), fileMode); err != nil {
		return err
	}
	if err := os.Rename(path+".distort", path); err != nil {
		return err
	}
	return os.WriteFile(path+".event", nil, fileMode) // the sign for later versions
}
