package gpt

import (
	"context"
	"fmt"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
)

// Contents implements Partitioner.
func (m *Manager) Contents(ctx context.Context, d inventory.Drive, blank bool) (drive.Contents, error) {
	if err := checkDrive(d); err != nil {
		return drive.Contents{}, err
	}
	if d.IsPartition {
		return drive.Contents{}, nil
	}
	if blank {
		return drive.Contents{LargestFree: largest(gaps(empty(d), nil)), Entries: maxEntries}, nil
	}
	parts, err := m.kernel.Partitions(d.Name)
	if err != nil {
		return drive.Contents{}, fmt.Errorf("drive %q: %w", d.Serial, err)
	}
	t, err := m.read(ctx, d)
	if err != nil {
		return drive.Contents{}, err
	}
	s := drive.Contents{LargestFree: largest(gaps(t, parts)), Entries: maxEntries}
	for _, e := range t.entries {
		if e.ours() {
			s.Volumes = append(s.Volumes, e.volume())
			continue
		}
		s.Others = append(s.Others, fmt.Sprintf("number %d, UUID %s, type %s, name %q", e.Number, e.UUID, e.Type, e.Name))
	}
	return s, nil
}

// empty is the table that sfdisk makes on a blank drive: 128 entries of 128 bytes
// and a header at each end, and the first MiB left out.
func empty(d inventory.Drive) table {
	return table{first: 1 << 20, last: d.SizeBytes - maxEntries*128 - d.BlockBytes}
}

// Changes implements Partitioner.
func (m *Manager) Changes(serial string) uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.changes[serial]
}

func (m *Manager) count(serial string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.changes[serial]++
}
