// Package udev installs the rules that keep a pod's node from acting on what is inside a volume.
//
// The rules recognize a volume's namespace by its NQN, and a device of the device mapper by a name of the form
// distort-KIND-UID. A loop device belongs to a volume if its backing file is the node of such a device, as
// with the one that kubelet attaches to each raw volume, or was a node /dev/distort-* that has been deleted.
package udev

import (
	"embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// udev reads only *.rules in a rules directory, so the script that they run can be there too.
//
//go:embed *.rules *.sh
var files embed.FS

// Install writes the rules into a rules directory of the host; udev notices them by itself.
// One below /run is enough, because no volume is connected before this program has started.
func Install(dir string) error {
	entries, err := files.ReadDir(".")
	for _, entry := range entries {
		err = errors.Join(err, install(dir, entry.Name()))
	}
	if err != nil {
		return fmt.Errorf("install udev rules: %w", err)
	}
	return nil
}

func install(dir, name string) error {
	text, err := files.ReadFile(name)
	if err != nil {
		return err
	}
	path := filepath.Join(dir, name)
	aside := path + ".new"
	if err := os.WriteFile(aside, text, 0o644); err != nil {
		return err
	}
	return os.Rename(aside, path)
}
