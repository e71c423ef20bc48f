package zfs

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/capacity"
)

// Member is one snapshot of a group, with its volume and that volume's recorded GUID.
type Member struct {
	Of       Spec
	GUID     string
	Snapshot SnapshotSpec
}

// SnapshotGroup is Snapshot for several volumes, in their order. ZFS takes the snapshots of one
// command in one transaction group, or none of them. They have different names, or a clone could
// not be promoted that is in a group with its origin. storage.ErrGroupBroken: some exist without
// the others.
func (m *Manager) SnapshotGroup(ctx context.Context, p Pool, members []Member) ([]Snapshot, error) {
	group := members[0].Snapshot.Group
	got, err := onPool(ctx, m, p, func(ctx context.Context) ([]Snapshot, error) {
		got, err := m.findGroup(ctx, p, members)
		if errors.Is(err, ErrNotFound) {
			if err = m.takeGroup(ctx, p, group, members); err == nil {
				got, err = m.findGroup(ctx, p, members)
			}
		}
		for i := 0; err == nil && i < len(got); i++ {
			if err = m.recordSize(ctx, p, members[i], &got[i]); err == nil && got[i].Label != members[i].Snapshot.Label {
				_, err = m.run(ctx, "zfs", "set", labelProperty+"="+members[i].Snapshot.Label, got[i].Name)
			}
		}
		return got, err
	})
	if err != nil {
		return nil, fmt.Errorf("take group snapshot %s on pool %s: %w", group, p, err)
	}
	return got, nil
}

// findGroup returns ErrNotFound if none of the snapshots exists.
func (m *Manager) findGroup(ctx context.Context, p Pool, members []Member) ([]Snapshot, error) {
	all, err := m.allSnapshots(ctx, p)
	if err != nil {
		return nil, err
	}
	var found []Snapshot
	for _, member := range members {
		switch got, err := member.Snapshot.among(p, all); {
		case errors.Is(err, ErrNotFound):
		case err != nil:
			return nil, err
		case got.UID != member.Snapshot.Group:
			return nil, fmt.Errorf("%w: %s was taken alone", storage.ErrGroupBroken, got.Name)
		default:
			found = append(found, got)
		}
	}
	switch len(found) {
	case len(members):
		return found, nil
	case 0:
		return nil, ErrNotFound
	}
	return nil, fmt.Errorf("%w: only %d of its %d snapshots are left", storage.ErrGroupBroken, len(found), len(members))
}

func (m *Manager) takeGroup(ctx context.Context, p Pool, group string, members []Member) error {
	var names []string
	var needed int64
	for _, member := range members {
		v, err := m.findRecorded(ctx, p, member.Of, member.GUID)
		if err != nil {
			return err
		}
		names, needed = append(names, v.Dataset+"@"+member.Snapshot.ID), capacity.Sum(needed, v.share(p, v.WrittenBytes))
	}
	if err := m.budget().admit(ctx, p, needed, false); err != nil {
		return err
	}
	return m.takeSnapshots(ctx, p, []string{"-o", UIDProperty + "=" + group}, names)
}

// recordSize sets the sizeProperty of a filesystem's snapshot. If the filesystem was expanded
// meanwhile that is more than it had, which is enough for a restore.
func (m *Manager) recordSize(ctx context.Context, p Pool, member Member, s *Snapshot) error {
	if s.SizeBytes > 0 {
		return nil
	}
	v, err := m.findRecorded(ctx, p, member.Of, member.GUID)
	if err != nil {
		return err
	}
	s.SizeBytes = v.SizeBytes
	_, err = m.run(ctx, "zfs", "set", sizeProperty+"="+strconv.FormatInt(v.SizeBytes, 10), s.Name)
	return err
}
