package lvol

import (
	"context"
	"fmt"
)

// Snapshot returns the snapshot of that name of the volume, and makes it if there
// is none. A snapshot of that name of another volume answers ErrConflict.
func (v *Volumes) Snapshot(ctx context.Context, uuid, name string) (Volume, error) {
	if err := checkName("name", name); err != nil {
		return Volume{}, err
	}
	return v.ofVolume(ctx, uuid, func(c *change, now Volume) (*Volume, error) {
		found, err := c.named(name)
		switch {
		case err != nil:
			return nil, err
		case found != nil:
			return found, c.descends(now, *found)
		case now.Snapshot:
			return nil, fmt.Errorf("%w: it is a snapshot itself", ErrConflict)
		}
		return c.makes(name, "bdev_lvol_snapshot", struct {
			UUID string `json:"lvol_name"`
			Name string `json:"snapshot_name"`
		}{now.UUID, name})
	})
}

// Clone returns the clone of that name of the snapshot, and makes it if there is
// none. The clone is thin and as large as the snapshot.
func (v *Volumes) Clone(ctx context.Context, snapshotUUID, name string) (Volume, error) {
	if err := checkName("name", name); err != nil {
		return Volume{}, err
	}
	return v.ofVolume(ctx, snapshotUUID, func(c *change, now Volume) (*Volume, error) {
		if !now.Snapshot {
			return nil, fmt.Errorf("%w: it is not a snapshot", ErrConflict)
		}
		found, err := c.named(name)
		switch {
		case err != nil:
			return nil, err
		case found != nil:
			return found, c.descends(*found, now)
		}
		return c.clone(now, name)
	})
}

func (c *change) clone(snapshot Volume, name string) (*Volume, error) {
	return c.makes(name, "bdev_lvol_clone", struct {
		UUID string `json:"snapshot_name"`
		Name string `json:"clone_name"`
	}{snapshot.UUID, name})
}

// descends fails unless the volume is based on the snapshot, directly or through
// later snapshots.
func (c *change) descends(v, snapshot Volume) error {
	for at := v; at.Origin != ""; {
		if at.Origin == snapshot.Name && snapshot.Snapshot {
			return nil
		}
		next, err := c.named(at.Origin)
		if err != nil {
			return err
		}
		if next == nil || next.UUID == v.UUID {
			break
		}
		at = *next
	}
	return fmt.Errorf("%w: %s is not based on %s", ErrConflict, v.Name, snapshot.Name)
}
