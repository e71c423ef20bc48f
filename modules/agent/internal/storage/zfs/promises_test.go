package zfs_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/storage/zfs"
)

// intercepting calls before ahead of each command. An error takes the place of the command.
type intercepting struct {
	command.Runner
	before func(args []string) error
}

func (r intercepting) Run(ctx context.Context, c command.Cmd) (command.Result, error) {
	if err := r.before(c.Args); err != nil {
		return command.Result{}, err
	}
	return r.Runner.Run(ctx, c)
}

func thinSpec(name string, size int64) zfs.Spec {
	return zfs.Spec{ID: name, UID: "uid-" + name, SizeBytes: size, Thin: true}
}

func create(t *testing.T, m *zfs.Manager, p zfs.Pool, s zfs.Spec) zfs.Volume {
	t.Helper()
	v, err := m.Create(t.Context(), p, s)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestGrowthAndSnapshotsLeaveSpaceForPlacedVolumes(t *testing.T) {
	h, m, p := world(t)
	first, placed := thinSpec("first", 256*mib), thinSpec("placed", 576*mib)
	v := create(t, m, p, first)
	h.Fill(v.Dataset, 256*mib)
	p.Placed = []zfs.Spec{placed}

	larger := thinSpec("first", 512*mib)
	if _, err := m.Grow(t.Context(), p, larger); !errors.Is(err, zfs.ErrNoSpace) {
		t.Errorf("expansion: %v, want no space", err)
	}
	if _, err := m.Snapshot(t.Context(), p, first, v.GUID, snap); !errors.Is(err, zfs.ErrNoSpace) {
		t.Errorf("snapshot: %v, want no space", err)
	}
	create(t, m, zfs.Pool{GUID: p.GUID, Name: p.Name}, placed)
	// Once the placed volume exists, it counts only once.
	if _, err := m.Grow(t.Context(), p, thinSpec("first", 272*mib)); err != nil {
		t.Errorf("expansion into the rest: %v", err)
	}
}

func TestASnapshotThatKeepsMoreThanWasAdmittedIsDestroyed(t *testing.T) {
	h, _, p := world(t)
	first := thinSpec("first", 640*mib)
	m := manager(t, h, intercepting{h.Runner(), func(args []string) error {
		if args[0] == "snapshot" {
			h.Fill(first.On(p), first.SizeBytes)
		}
		return nil
	}})
	v := create(t, m, p, first)
	if _, err := m.Snapshot(t.Context(), p, first, v.GUID, snap); !errors.Is(err, zfs.ErrNoSpace) || len(h.Snapshots()) > 0 {
		t.Errorf("got %v and the snapshots %+v, want no space and no snapshot", err, h.Snapshots())
	}
}

func TestAnInterruptedCloneDoesNotReserveWhatWasPromisedSince(t *testing.T) {
	h, m, p := world(t)
	create(t, m, p, spec)
	if _, err := take(t, m, p, snap); err != nil {
		t.Fatal(err)
	}
	large, died := clone, errors.New("the agent died")
	large.SizeBytes = 512 * mib
	dying := manager(t, h, intercepting{h.Runner(), func(args []string) error {
		if slices.Contains(args, "set") {
			return died
		}
		return nil
	}})
	if _, err := dying.Clone(t.Context(), p, snap, large); !errors.Is(err, died) {
		t.Fatalf("the first call: %v", err)
	}
	create(t, m, p, thinSpec("promised", 640*mib))
	if _, err := m.Clone(t.Context(), p, snap, large); !errors.Is(err, zfs.ErrNoSpace) {
		t.Errorf("the second call: %v, want no space", err)
	}
}

// ZFS 2.3.2 lets a dataset with a quota of 8 MiB refer to 8421376 bytes.
func TestAFullDatasetIsRestoredAtItsOwnSize(t *testing.T) {
	h, m, p := world(t)
	full, restored := zfs.Spec{ID: spec.ID, UID: spec.UID, SizeBytes: 8 * mib, Filesystem: true}, zfs.Spec{ID: clone.ID, UID: clone.UID, SizeBytes: 8 * mib, Filesystem: true}
	source := create(t, m, p, full)
	h.Fill(source.Dataset, 8421376)
	if _, err := m.Snapshot(t.Context(), p, full, source.GUID, snap); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if v, err := m.Clone(t.Context(), p, snap, restored); err != nil || v.SizeBytes != 12*mib {
			t.Errorf("the clone has %d bytes: %v", v.SizeBytes, err)
		}
	}
}
