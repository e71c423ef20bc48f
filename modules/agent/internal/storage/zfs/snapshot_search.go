package zfs

import (
	"context"
	"slices"
	"strings"
)

// allSnapshots reads those of all volumes at once: a promotion moves them from one volume to
// another. ZFS opens every volume for that, even for a list of names.
func (m *Manager) allSnapshots(ctx context.Context, p Pool) ([]Snapshot, error) {
	all, err := m.snapshots(ctx, p, "-r", "-t", "snapshot", snapshotProperties, "--", p.Name+root)
	m.noteSnapshots(p, all)
	return all, err
}

// noteSnapshots replaces the names under which the pool's snapshots are looked for first.
func (m *Manager) noteSnapshots(p Pool, all []Snapshot) {
	names := map[string]string{}
	for _, s := range all {
		_, id, _ := strings.Cut(s.Name, "@")
		names[id] = s.Name
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.snapshotNames[p.GUID] = names
}

// snapshotsFor reads only these snapshots if each is where it was last seen, and otherwise all.
func (m *Manager) snapshotsFor(ctx context.Context, p Pool, specs ...SnapshotSpec) ([]Snapshot, error) {
	var names []string
	m.mu.Lock()
	for _, s := range specs {
		names = append(names, m.snapshotNames[p.GUID][s.ID])
	}
	m.mu.Unlock()
	if len(names) == 0 || slices.Contains(names, "") {
		return m.allSnapshots(ctx, p)
	}
	slices.Sort(names)
	found, err := m.snapshots(ctx, p, append([]string{snapshotProperties, "--"}, slices.Compact(names)...)...)
	if err == nil && slices.ContainsFunc(specs, func(s SnapshotSpec) bool { _, err := s.among(p, found); return err != nil }) {
		return m.allSnapshots(ctx, p)
	}
	return found, err
}
