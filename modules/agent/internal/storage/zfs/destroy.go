package zfs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
)

// Destroy makes sure that the volume does not exist, and reads back that it is gone.
// guid is its recorded GUID, or "" when none was recorded. A volume of that name with
// another GUID and another owner is not this one, and stays. ErrBusy: something has
// it open. DependantsError: it has snapshots that no clone can take over. ErrForeign:
// GUID and owner contradict each other, which an administrator has to settle.
func (m *Manager) Destroy(ctx context.Context, p Pool, s Spec, guid string) error {
	_, err := m.deletions.Do(ctx, p.key(), deletion{s, guid})
	if err != nil {
		return fmt.Errorf("destroy %s on pool %s: %w", s, p, err)
	}
	return nil
}

// deletion is a volume with its recorded GUID.
type deletion struct {
	Spec
	guid string
}

type deletionCall = lock.Call[deletion, struct{}]

func (m *Manager) destroyAll(ctx context.Context, p Pool, calls []*deletionCall) error {
	present, names := m.destroyable(ctx, p, calls)
	if len(present) == 0 {
		return nil
	}
	snapshots, unread := m.snapshots(ctx, p, append([]string{"-d", "1", "-t", "snapshot", snapshotProperties, "--"}, names...)...)
	var plain, sources []*deletionCall
	for _, c := range present {
		if unread != nil || slices.ContainsFunc(snapshots, func(s Snapshot) bool { return strings.HasPrefix(s.Name, c.In.On(p)+"@") }) {
			sources = append(sources, c)
		} else {
			plain = append(plain, c)
		}
	}
	atOnce(plain, func(c *deletionCall) error { return m.destroy(c.Ctx, c.In.On(p)) })
	// These come last and one by one, since each hands its snapshots to another volume.
	for _, c := range sources {
		if c.Err = m.disinherit(c.Ctx, p, c.In.On(p)); c.Err == nil {
			c.Err = m.destroy(c.Ctx, c.In.On(p))
		}
	}
	find := findAll(ctx, m, p, present)
	for _, c := range lock.Going(present) {
		if _, err := find(c.In.Spec); err == nil {
			c.Err = fmt.Errorf("%s is still there after it was destroyed", c.In.On(p))
		} else if !errors.Is(err, ErrNotFound) {
			c.Err = fmt.Errorf("read back: %w", err)
		}
	}
	return nil
}

// destroyable returns the calls whose volumes exist and are theirs, with the names of those.
func (m *Manager) destroyable(ctx context.Context, p Pool, calls []*deletionCall) (present []*deletionCall, names []string) {
	find := findAll(ctx, m, p, calls)
	for _, c := range calls {
		switch v, err := find(c.In.Spec); {
		case errors.Is(err, ErrNotFound), errors.Is(err, ErrForeign) && v.GUID != c.In.guid:
		case err != nil:
			c.Err = err
		case c.In.guid != "" && v.GUID != c.In.guid:
			c.Err = otherGUID(v.Dataset, v.GUID, c.In.guid)
		default:
			present, names = append(present, c), append(names, v.Dataset)
		}
	}
	return present, names
}

func (m *Manager) destroy(ctx context.Context, name string) error {
	_, err := m.run(ctx, "zfs", "destroy", "--", name)
	return err
}

// disinherit has clones take over the snapshots that they were cloned from, and those
// that are older, so that the volume can go without them. DependantsError: there are
// snapshots which no clone can take.
func (m *Manager) disinherit(ctx context.Context, p Pool, name string) error {
	for {
		left, err := m.lastingSnapshots(ctx, p, name)
		if err != nil || len(left) == 0 {
			return err
		}
		heir, err := m.heir(ctx, p, left)
		switch {
		case err != nil:
			return err
		case heir == "":
			return &DependantsError{Dataset: name, Snapshots: left}
		}
		// promote takes no "--", and no name of a dataset begins with a dash.
		if _, err := m.run(ctx, "zfs", "promote", heir); err != nil {
			return err
		}
		switch after, err := m.snapshots(ctx, p, "-d", "1", "-t", "snapshot", snapshotProperties, "--", name); {
		case err != nil:
			return err
		case len(after) >= len(left):
			return fmt.Errorf("%s has as many snapshots after %s was promoted", name, heir)
		}
	}
}

// heir is the volume of DISTORT that was cloned from the latest of the snapshots which
// has such a clone: it can take over that one and all that are older. "" means that
// there is none.
func (m *Manager) heir(ctx context.Context, p Pool, all []Snapshot) (string, error) {
	for _, s := range slices.Backward(all) {
		for _, clone := range s.Clones {
			if !p.holds(clone) {
				continue
			}
			found, err := m.get(ctx, properties, "--", clone)
			if err != nil {
				return "", err
			}
			if len(found) == 1 && found[0].values[UIDProperty] != "" {
				return clone, nil
			}
		}
	}
	return "", nil
}
