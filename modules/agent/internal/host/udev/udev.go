// Package udev installs the rules that keep the storage host from acting on what tenants
// write into their volumes.
package udev

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/distort-io/distort/modules/agent/internal/host/durable"
)

// Each file says why it sorts where it does.
//
//go:embed *.rules
var rules embed.FS

// Install writes the rules into a rules directory of the host, unless they are there. The
// directory must survive a reboot, because udev sees the volumes before the agent starts.
// udev notices the file by itself.
func Install(dir string) error {
	files, err := rules.ReadDir(".")
	for _, file := range files {
		err = errors.Join(err, install(dir, file.Name()))
	}
	return err
}

func install(dir, name string) error {
	text, err := rules.ReadFile(name)
	if err != nil {
		return err
	}
	path := filepath.Join(dir, name)
	if have, err := os.ReadFile(path); err == nil && bytes.Equal(have, text) {
		return nil
	}
	if err := durable.WriteFile(path, text); err != nil { // udev reads only *.rules
		return fmt.Errorf("install udev rules: %w", err)
	}
	return nil
}
