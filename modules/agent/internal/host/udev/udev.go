// Package udev installs the rules that keep the storage host from acting on what tenants
// write into their volumes.
package udev

import (
	"bytes"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// FileName sorts after 60-persistent-storage.rules, which probes the content of devices, and
// before the rules of md, btrfs, bcache and LVM, which act on it.
const FileName = "61-distort.rules"

//go:embed 61-distort.rules
var rules []byte

// Install writes the rules into a rules directory of the host, unless they are there. The
// directory must survive a reboot, because udev sees the volumes before the agent starts.
// udev notices the file by itself.
func Install(dir string) error {
	path := filepath.Join(dir, FileName)
	if have, err := os.ReadFile(path); err == nil && bytes.Equal(have, rules) {
		return nil
	}
	aside := path + ".new" // udev reads only *.rules
	err := writeDurably(aside)
	if err == nil {
		err = os.Rename(aside, path)
	}
	if err == nil {
		err = syncDir(dir)
	}
	if err != nil {
		return fmt.Errorf("install udev rules: %w", err)
	}
	return nil
}

func writeDurably(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC|os.O_SYNC, 0o644)
	if err != nil {
		return err
	}
	_, err = f.Write(rules)
	return errors.Join(err, f.Close())
}

func syncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
