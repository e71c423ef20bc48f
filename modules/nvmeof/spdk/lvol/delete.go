package lvol

import (
	"context"
	"errors"
	"fmt"

	"github.com/distort-io/distort/modules/nvmeof/spdk/internal/wire"
)

// Delete deletes the volume or snapshot with this UUID, and reads back that it is
// gone. None is a success. One that is exported, or claimed by anything else, answers
// ErrInUse: SPDK would delete it under its hosts. A snapshot with one clone goes, and
// its data stays with that; one with more answers ErrHasClones.
//
// A clone that has grown beyond the snapshot is inflated first, and so needs space for its
// whole size. SPDK would give it an extent page that ends with the snapshot, and at its next
// start load a smaller volume or none (v26.05).
func (v *Volumes) Delete(ctx context.Context, uuid string) error {
	_, err := v.ofVolume(ctx, uuid, func(c *change, now Volume) (*Volume, error) {
		// Nobody can export it between this check and the end of it.
		if err := c.unused(uuid); err != nil {
			return nil, err
		}
		if now.Snapshot {
			if err := c.prepareHeir(now); err != nil {
				return nil, err
			}
		}
		return &now, c.delete(uuid)
	})
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	return err
}

func (c *change) delete(uuid string) error {
	if !c.v.isolated {
		return c.remove(uuid)
	}
	b, err := wire.FindBdev(c.ctx, c.v.client, uuid)
	if err != nil || b == nil {
		return err
	}
	if clusters := b.Driver.Lvol.Allocated; clusters != nil && *clusters == 0 {
		return c.remove(uuid)
	}
	return c.toTheEnd(func(c *change) error {
		return c.marked(func() error { return c.deleteCleared(uuid) })
	})
}

// prepareHeir inflates the one clone of a snapshot, if taking over the snapshot's clusters would harm.
func (c *change) prepareHeir(snapshot Volume) error {
	if err := c.removeNamed(anchor); err != nil {
		return err
	}
	b, err := wire.FindBdev(c.ctx, c.v.client, snapshot.UUID)
	switch {
	case err != nil || b == nil || len(b.Driver.Lvol.Clones) == 0:
		return err
	case len(b.Driver.Lvol.Clones) > 1:
		return fmt.Errorf("%w: %v", ErrHasClones, b.Driver.Lvol.Clones)
	}
	heir, err := c.named(b.Driver.Lvol.Clones[0])
	if err != nil || heir == nil {
		return err
	}
	harms := heir.SizeBytes > snapshot.SizeBytes
	if !harms && !heir.Snapshot && snapshot.Origin == "" {
		harms, err = c.discardsLeaveData()
	}
	if err != nil || !harms {
		return err
	}
	if _, err := c.inflate(*heir); err != nil {
		return fmt.Errorf("inflate its clone %s: %w", heir.Name, err)
	}
	return nil
}

// remove deletes, and reads back.
func (c *change) remove(uuid string) error {
	refused := c.writer.Call(c.ctx, "bdev_lvol_delete", named{uuid}, nil)
	left, err := c.v.find(c.ctx, uuid)
	switch {
	case err != nil:
		return errors.Join(meaning(refused), err)
	case left == nil:
		return nil
	case refused != nil:
		return meaning(refused)
	}
	return fmt.Errorf("%w: it is still there", ErrConflict)
}

// deleteCleared does not read back: a volume is gone before its clusters are cleared, which only
// SPDK's answer says.
func (c *change) deleteCleared(uuid string) error {
	return meaning(c.writer.Call(c.ctx, "bdev_lvol_delete", named{uuid}, nil))
}

// removeNamed deletes a volume of this package's own, if it is there.
func (c *change) removeNamed(name string) error {
	found, err := c.named(name)
	if err != nil || found == nil {
		return err
	}
	return c.deleteCleared(found.UUID)
}

// unused fails if the volume is claimed. An export claims it too.
func (c *change) unused(uuid string) error {
	now, err := c.v.Get(c.ctx, uuid)
	if err != nil || !now.Claimed {
		return err
	}
	all, err := wire.Subsystems(c.ctx, c.v.client)
	if err != nil {
		return err
	}
	if nqn, nsid := wire.Exporting(all, uuid); nqn != "" {
		return fmt.Errorf("%w: it is namespace %d of %s", ErrInUse, nsid, nqn)
	}
	return fmt.Errorf("%w: something in SPDK has claimed it", ErrInUse)
}
