package devmapper

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Name is that of the mapping of a logical volume.
func Name(group, volume string) string {
	return strings.ReplaceAll(group, "-", "--") + "-" + strings.ReplaceAll(volume, "-", "--")
}

// Deactivate does for a linear logical volume what lvchange --activate n does, without reading the
// metadata. The kernel refuses while anybody has the volume open. The node and the link that LVM has
// made go too, also of a volume that is inactive: the kernel gives their number to the next mapping.
func (h *Host) Deactivate(ctx context.Context, group, volume string) error {
	name := Name(group, volume)
	// Without the control node Remove does nothing, and the caller would erase a mapped volume.
	if _, missing := os.Stat(filepath.Join(h.Dev, "mapper", "control")); missing != nil {
		if _, mapped, err := h.Lookup(name); mapped || err != nil {
			return fmt.Errorf("deactivate %s: %w", name, errors.Join(missing, err))
		}
	}
	if err := h.Remove(ctx, name); err != nil {
		return err
	}
	for _, path := range []string{filepath.Join(h.Dev, group, volume), filepath.Join(h.Dev, "mapper", name)} {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("deactivate %s: %w", name, err)
		}
	}
	return nil
}

// RemoveLinks removes the folder of a volume group's links. LVM refuses to create a group
// while it exists, and leaves it when somebody else has deactivated the volumes.
func (h *Host) RemoveLinks(group string) error { return os.RemoveAll(filepath.Join(h.Dev, group)) }
