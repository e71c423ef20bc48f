// Package udev installs the rules that keep a pod's node from acting on what is inside a volume.
package udev

import (
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
)

//go:embed 09-distort-node.rules
var rules []byte

// Install writes the rules into a rules directory of the host; udev notices them by itself.
// One below /run is enough, because no volume is connected before this program has started.
func Install(dir string) error {
	path := filepath.Join(dir, "09-distort-node.rules")
	aside := path + ".new" // udev reads only *.rules
	err := os.WriteFile(aside, rules, 0o644)
	if err == nil {
		err = os.Rename(aside, path)
	}
	if err != nil {
		return fmt.Errorf("install udev rules: %w", err)
	}
	return nil
}
