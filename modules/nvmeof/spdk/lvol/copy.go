package lvol

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/nvmeof/spdk/internal/wire"
)

// Copy returns the thick volume of that name with the contents of the snapshot, and makes it if there is
// none. It is Clone and Inflate, but from v24.05 on the volume is as with Spec.Zero, which a clone never
// is. One that was cut off goes on with the next call; a thick volume of that name counts as finished.
func (v *Volumes) Copy(ctx context.Context, snapshotUUID, name string) (Volume, error) {
	if err := checkName("name", name); err != nil {
		return Volume{}, err
	}
	return v.ofVolume(ctx, snapshotUUID, func(c *change, snapshot Volume) (*Volume, error) {
		if !snapshot.Snapshot {
			return nil, fmt.Errorf("%w: it is not a snapshot", ErrConflict)
		}
		found, err := c.named(name)
		if err == nil && found == nil {
			found, err = c.beginCopy(snapshot, name)
		}
		switch {
		case err != nil:
			return nil, err
		case found.Snapshot:
			return nil, fmt.Errorf("%w: %s is a snapshot", ErrConflict, name)
		case !found.Thin:
			return found, nil
		case found.Origin == "":
			err = c.setParent(*found, snapshot)
		case found.Origin != snapshot.Name:
			err = fmt.Errorf("%w: %s is based on %s", ErrConflict, name, found.Origin)
		}
		if err != nil {
			return nil, err
		}
		return c.inflate(*found)
	})
}

func (c *change) beginCopy(snapshot Volume, name string) (*Volume, error) {
	version, err := c.v.client.Version(c.ctx)
	switch {
	case err != nil:
		return nil, err
	case !version.AtLeast(24, 5):
		return c.clone(snapshot, name)
	}
	return c.create(Spec{Name: name, SizeBytes: snapshot.SizeBytes, Thin: true, Zero: true})
}

// setParent makes an empty thin volume a clone of the snapshot.
func (c *change) setParent(v, snapshot Volume) error {
	child, err := wire.FindBdev(c.ctx, c.v.client, v.UUID)
	if err != nil {
		return err
	}
	if child == nil || child.Claimed || child.Driver.Lvol.Allocated == nil || *child.Driver.Lvol.Allocated > 0 {
		return fmt.Errorf("%w: %s is not an unfinished copy", ErrConflict, v.Name)
	}
	if err := c.removeNamed(anchor); err != nil {
		return err
	}
	parent, err := wire.FindBdev(c.ctx, c.v.client, snapshot.UUID)
	if err == nil && parent != nil && !parent.Driver.Lvol.Snapshot {
		// SPDK has loaded it without a clone, and refuses it as a parent until it has had one.
		if _, err = c.clone(snapshot, anchor); err == nil {
			err = c.removeNamed(anchor)
		}
	}
	if err != nil {
		return err
	}
	return meaning(c.writer.Call(c.ctx, "bdev_lvol_set_parent", struct {
		UUID   string `json:"lvol_name"`
		Parent string `json:"parent_name"`
	}{v.UUID, snapshot.UUID}, nil))
}

// Inflate gives the volume clusters of its own for all of its size, with what it read
// from its snapshots so far: then it is thick, and based on none. That takes as long as
// writing it does, and other changes of the store wait. One that was cut off goes on
// with the next call.
func (v *Volumes) Inflate(ctx context.Context, uuid string) (Volume, error) {
	return v.ofVolume(ctx, uuid, func(c *change, now Volume) (*Volume, error) {
		if now.Snapshot {
			return nil, fmt.Errorf("%w: a snapshot is not inflated", ErrConflict)
		}
		return c.inflate(now)
	})
}

// InflateAll inflates the snapshots that the volume is based on, and then the volume. That writes their
// extent pages again, and so saves a volume whose snapshot was deleted without the care of Delete, if
// the target has not restarted since.
func (v *Volumes) InflateAll(ctx context.Context, uuid string) (Volume, error) {
	return v.ofVolume(ctx, uuid, func(c *change, now Volume) (done *Volume, err error) {
		chain := []Volume{now}
		for at := &now; at.Origin != ""; chain = append(chain, *at) {
			if at, err = c.named(at.Origin); at == nil {
				return nil, errors.Join(err, ErrNotFound)
			}
		}
		// The oldest first, so that the next call finds the rest.
		for _, link := range slices.Backward(chain) {
			if done, err = c.inflate(link); err != nil {
				return nil, err
			}
		}
		return done, nil
	})
}

func (c *change) inflate(now Volume) (*Volume, error) {
	if !now.Thin {
		return &now, nil
	}
	refused := c.writer.Call(c.ctx, "bdev_lvol_inflate", named{now.UUID}, nil)
	after, err := c.v.Get(c.ctx, now.UUID)
	switch {
	case err != nil:
		return nil, errors.Join(meaning(refused), err)
	case !after.Thin && after.Origin == "":
		return &after, nil
	case refused != nil:
		return nil, meaning(refused)
	}
	return nil, fmt.Errorf("%w: it is thin after it was inflated", ErrConflict)
}
