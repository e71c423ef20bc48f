package zfs

import (
	"context"
	"fmt"
	"strings"
)

// Versions are those of the agent's zfs and zpool, and of the node's kernel module.
type Versions struct{ Programs, Module string }

// Match reports whether both are of one release series, such as 2.3. OpenZFS keeps the
// interface between them stable only within one.
func (v Versions) Match() bool { return series(v.Programs) == series(v.Module) }

func series(version string) string {
	parts := strings.SplitN(version, ".", 3)
	return strings.Join(parts[:min(2, len(parts))], ".")
}

// Versions asks once: a module cannot be replaced while a pool is imported.
func (m *Manager) Versions(ctx context.Context) (Versions, error) {
	if known := m.versions.Load(); known != nil {
		return *known, nil
	}
	lines, err := m.run(ctx, "zfs", "version")
	if err != nil {
		return Versions{}, fmt.Errorf("read the versions of ZFS: %w", err)
	}
	var v Versions
	for _, line := range lines {
		if module, ok := strings.CutPrefix(line, "zfs-kmod-"); ok {
			v.Module = module
		} else if programs, ok := strings.CutPrefix(line, "zfs-"); ok {
			v.Programs = programs
		}
	}
	if v.Programs == "" || v.Module == "" {
		return Versions{}, fmt.Errorf("zfs version printed %q, want a line for the programs and one for the module", lines)
	}
	m.versions.Store(&v)
	return v, nil
}
