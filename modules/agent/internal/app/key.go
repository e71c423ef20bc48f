package app

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// volatile are the filesystems that a node does not have again after a reboot.
var volatile = map[int64]string{unix.TMPFS_MAGIC: "tmpfs", unix.RAMFS_MAGIC: "ramfs", unix.OVERLAYFS_SUPER_MAGIC: "overlayfs"}

// openKey makes no key that a reboot would lose: attached hosts give a volume up when the target has other keys.
// For the same reason, an agent that cannot read its key does not start.
func openKey(dir string) (export.NodeKey, error) {
	if dir == "" {
		return export.NodeKey{Missing: "its agent has no --state-dir (the chart's agent.stateDir)"}, nil
	}
	var fs unix.Statfs_t
	err := os.MkdirAll(dir, 0o700)
	if err == nil {
		err = unix.Statfs(dir, &fs)
	}
	if err != nil {
		return export.NodeKey{}, fmt.Errorf("--state-dir %s: %w", dir, err)
	}
	path := filepath.Join(dir, "node.key")
	// A key that is there has been provided by whoever builds the node.
	if _, err := os.Stat(path); err != nil && volatile[fs.Type] != "" {
		return export.NodeKey{Missing: fmt.Sprintf("its --state-dir (the chart's agent.stateDir) is on %s, where a key would not survive a reboot", volatile[fs.Type])}, nil
	}
	key, err := nodekey.Open(path)
	return export.NodeKey{Key: key}, err
}

// cannotAuthenticate returns what says why the kernel's target authenticates no host, or nothing if it does.
func cannotAuthenticate(key export.NodeKey, backends export.Backends) func(context.Context) string {
	return func(ctx context.Context) string {
		backend, _ := backends.Get(v1alpha1.BackendKernel)
		if target, ok := backend.(export.Authenticator); ok && key.Key != nil {
			if err := target.CanAuthenticate(ctx); errors.Is(err, export.ErrCannotAuthenticate) {
				return err.Error()
			}
		}
		return key.Missing
	}
}
