package zfs

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
)

// Snapshot makes sure that the snapshot of the volume exists, and returns it. guid is
// the recorded GUID of the volume. A snapshot that exists already stays as it is. Errors:
// ErrNotFound and ErrForeign of the volume, ErrForeign: the snapshot's name is taken by
// another one. ErrNoSpace.
func (m *Manager) Snapshot(ctx context.Context, p Pool, of Spec, guid string, s SnapshotSpec) (Snapshot, error) {
	got, err := m.takes.Do(ctx, p.key(), take{Spec: of, guid: guid, pool: p, snapshot: s})
	if err != nil {
		return Snapshot{}, fmt.Errorf("take snapshot %s of %s on pool %s: %w", s.ID, of, p, err)
	}
	return got, nil
}

// take is a volume with its recorded GUID, and the snapshot that is wanted of it.
type take struct {
	Spec
	guid     string
	pool     Pool
	snapshot SnapshotSpec
	// found is the volume as it was read.
	found Volume
}

type takeCall = lock.Call[take, Snapshot]

func (t take) name() string { return t.found.Dataset + "@" + t.snapshot.ID }

func (t take) args() []string {
	args := []string{"snapshot", "-o", UIDProperty + "=" + t.snapshot.UID}
	if t.snapshot.Label != "" {
		args = append(args, "-o", labelProperty+"="+t.snapshot.Label)
	}
	if t.found.Filesystem {
		args = append(args, "-o", sizeProperty+"="+strconv.FormatInt(t.found.SizeBytes, 10))
	}
	return append(args, "--", t.name())
}

func (m *Manager) takeAll(ctx context.Context, p Pool, calls []*takeCall) error {
	all, err := m.allSnapshots(ctx, p)
	if err != nil {
		return err
	}
	var absent []*takeCall
	for _, c := range calls {
		if c.Out, c.Err = c.In.snapshot.among(p, all); errors.Is(c.Err, ErrNotFound) {
			absent, c.Err = append(absent, c), nil
		}
	}
	m.admitTakes(ctx, p, absent)
	var names []string
	var taken []SnapshotSpec
	// One by one: a transaction group has at most one snapshot of a volume.
	for _, c := range lock.Going(absent) {
		if _, c.Err = m.run(c.Ctx, "zfs", c.In.args()...); c.Err == nil {
			names, taken = append(names, c.In.name()), append(taken, c.In.snapshot)
			all = append(all, Snapshot{Name: c.In.name()})
		}
	}
	if len(names) == 0 {
		return nil
	}
	if err = m.confirmSnapshots(ctx, p, names); err == nil {
		m.noteSnapshots(p, all)
		all, err = m.snapshotsFor(ctx, p, taken...)
	}
	for _, c := range lock.Going(absent) {
		c.Err = err
		if err == nil {
			c.Out, c.Err = c.In.snapshot.among(p, all)
		}
	}
	return nil
}

// admitTakes reads the volumes. Only the first snapshot of each keeps what was written to it.
func (m *Manager) admitTakes(ctx context.Context, p Pool, calls []*takeCall) {
	find, space, admitted := findAll(ctx, m, p, calls), m.budget(), map[string]bool{}
	for _, c := range calls {
		v, err := find(c.In.Spec)
		switch c.In.found, c.Err = v, err; {
		case err != nil:
		case v.GUID != c.In.guid:
			c.Err = otherGUID(v.Dataset, v.GUID, c.In.guid)
		case !admitted[v.GUID]:
			c.Err = space.admit(ctx, c.In.pool, v.share(c.In.pool, v.WrittenBytes), v.Thin)
			admitted[v.GUID] = c.Err == nil
		}
	}
}

// DestroySnapshot makes sure that the snapshot does not exist, or that it goes with
// the last volume that was cloned from it, and reads that back. A snapshot of that name
// with another owner is not this one, and stays. ErrForeign: GUID and owner
// contradict each other, which an administrator has to settle. ErrHeld: somebody holds it.
func (m *Manager) DestroySnapshot(ctx context.Context, p Pool, s SnapshotSpec) error {
	_, err := m.discards.Do(ctx, p.key(), s)
	if err != nil {
		return fmt.Errorf("destroy snapshot %s on pool %s: %w", s.ID, p, err)
	}
	return nil
}

type discardCall = lock.Call[SnapshotSpec, struct{}]

// leaving reports whether the snapshot goes with its last clone.
func (s Snapshot) leaving() bool { return s.Deferred && len(s.Clones) > 0 }

func (m *Manager) discardAll(ctx context.Context, p Pool, calls []*discardCall) error {
	var specs []SnapshotSpec
	for _, c := range calls {
		specs = append(specs, c.In)
	}
	all, err := m.snapshotsFor(ctx, p, specs...)
	if err != nil {
		return err
	}
	var present []*discardCall
	names := map[*discardCall]string{}
	for _, c := range calls {
		switch got, err := c.In.among(p, all); {
		case errors.Is(err, ErrNotFound), errors.Is(err, ErrForeign) && !c.In.owns(got) && got.GUID != c.In.GUID:
		case err != nil:
			c.Err = err
		case !got.leaving():
			present, names[c] = append(present, c), got.Name
		}
	}
	atOnce(present, func(c *discardCall) error {
		_, err := m.run(c.Ctx, "zfs", "destroy", "-d", "--", names[c])
		return err
	})
	if present = lock.Going(present); len(present) == 0 {
		return nil
	}
	if all, err = m.snapshotsFor(ctx, p, specs...); err != nil {
		return fmt.Errorf("read back: %w", err)
	}
	for _, c := range present {
		switch got, err := c.In.among(p, all); {
		case errors.Is(err, ErrNotFound):
		case err != nil:
			c.Err = fmt.Errorf("read back: %w", err)
		case !got.leaving():
			c.Err = fmt.Errorf("%w: %s is still there after it was destroyed", ErrHeld, got.Name)
		}
	}
	return nil
}
