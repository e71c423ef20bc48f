package lvol

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/nvmeof/spdk/internal/wire"
	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

// NewIsolated is New for stores in which no volume may read what another one wrote. Stores and volumes
// must be created with Zero, copies with Copy, and a thin volume is exported only after Recover.
//
// SPDK does not clear a cluster that it hands out, so every free cluster has to read zero. These would
// break that (v26.05), and are handled:
//
//   - A deletion frees the clusters before it clears them. It leaves a marker in the store until it has
//     ended, and Recover clears the free space of a store that has one.
//   - A write to a volume with a snapshot copies a cluster before it records it. Recover clears the
//     clusters that would be handed out next.
//   - A host's discard frees clusters of a thin volume without snapshots by a mere unmap. Unless the
//     device promises zeros after that, such a volume is created thick, and inflated before its last
//     snapshot is deleted.
func NewIsolated(client *rpc.Client) *Volumes { return &Volumes{client: client, isolated: true} }

// Logical volumes of this package's own, which List leaves out.
const (
	ownPrefix = "nvmeof."
	marker    = ownPrefix + "deleting"
	filler    = ownPrefix + "clearing"
	anchor    = ownPrefix + "anchor"
)

func isOwn(v Volume) bool { return strings.HasPrefix(v.Name, ownPrefix) }

// copiesInFlight is how many clusters Recover clears for writes that were cut off. SPDK copies one at a
// time on each core, and always hands out the lowest free one.
const copiesInFlight = 64

// recoveredFlag names a null bdev, which ends with the target: it says that this process has the store
// in order.
func recoveredFlag(storeUUID string) string { return "recovered-" + storeUUID }

// Recover clears what an earlier process of the target left in the free clusters of a store of
// NewIsolated. It does so once for each process, and every change begins with it. After an interrupted
// deletion that takes as long as writing zeros to all free space, and goes on when ctx ends.
func (v *Volumes) Recover(ctx context.Context, storeUUID string) error {
	if flag, err := wire.FindBdev(ctx, v.client, recoveredFlag(storeUUID)); err != nil || flag != nil {
		return err
	}
	_, err := v.inStore(ctx, storeUUID, filler, func(*change) (*Volume, error) { return &Volume{}, nil })
	return err
}

func (c *change) recover() error {
	name := recoveredFlag(c.store.UUID)
	if flag, err := wire.FindBdev(c.ctx, c.v.client, name); err != nil || flag != nil {
		return err
	}
	if err := c.toTheEnd((*change).clearFreeClusters); err != nil {
		return fmt.Errorf("clear its free clusters: %w", err)
	}
	// A target that has restarted meanwhile must not get the flag.
	if store, err := c.v.store(c.ctx, c.store.UUID); err != nil || store == nil {
		return errors.Join(err, fmt.Errorf("%w: the store is not loaded any more", ErrNotFound))
	}
	return c.writer.Call(c.ctx, "bdev_null_create", struct {
		Name      string `json:"name"`
		Blocks    uint64 `json:"num_blocks"`
		BlockSize uint64 `json:"block_size"`
	}{name, 1, 512}, nil)
}

// clearFreeClusters fills them with a volume, and deletes that.
func (c *change) clearFreeClusters() error {
	all, err := c.v.listAll(c.ctx)
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(v Volume) bool { return v.StoreUUID != c.store.UUID })
	if slices.ContainsFunc(all, func(v Volume) bool { return v.Thin && v.Claimed }) {
		return nil // exported by a caller of New; its writes need the free clusters
	}
	if err := c.removeNamed(filler); err != nil {
		return err
	}
	store, err := c.v.store(c.ctx, c.store.UUID)
	if err != nil || store == nil {
		return err
	}
	clusters := store.FreeClusters
	switch {
	case slices.ContainsFunc(all, func(v Volume) bool { return v.Name == marker }):
	case slices.ContainsFunc(all, func(v Volume) bool { return v.Origin != "" }):
		clusters = min(clusters, copiesInFlight)
	default:
		return nil
	}
	if bytes := min(roundUp(clusters*store.ClusterSize, mib), store.FreeBytes()/mib*mib); bytes > 0 {
		if _, err := c.create(Spec{Name: filler, SizeBytes: bytes, Zero: true}); err != nil {
			return err
		}
		if err := c.removeNamed(filler); err != nil {
			return err
		}
	}
	return c.removeNamed(marker)
}

func roundUp(n, to uint64) uint64 { return (n + to - 1) / to * to }

// marked runs a deletion with the marker in the store. The marker of an earlier one stays, since nobody
// saw that end.
func (c *change) marked(deletion func() error) error {
	earlier, err := c.named(marker)
	if err == nil && earlier == nil {
		_, err = c.create(Spec{Name: marker, SizeBytes: 1, Thin: true})
	}
	if err != nil && !errors.Is(err, ErrNoSpace) { // only a deletion helps a store whose metadata is full
		return err
	}
	if err := deletion(); err != nil {
		return errors.Join(err, c.dropFlag()) // the device may have failed to clear
	}
	if earlier != nil {
		return nil
	}
	return c.removeNamed(marker)
}

// createIsolated is create, but thick where discards would leave data.
func (c *change) createIsolated(spec Spec) (*Volume, error) {
	if spec.Thin && spec.Zero {
		leave, err := c.discardsLeaveData()
		if err != nil {
			return nil, err
		}
		spec.Thin = !leave
	}
	return c.create(spec)
}

// discardsLeaveData reports whether a host's discard would leave its data in free clusters.
func (c *change) discardsLeaveData() (bool, error) {
	if !c.v.isolated {
		return false, nil
	}
	zeroes, err := wire.UnmapZeroes(c.ctx, c.v.client, c.store.Bdev)
	return !zeroes, err
}

// forget removes what this package keeps for a store, before that is deleted.
func (c *change) forget() error {
	for _, name := range []string{anchor, filler, marker} {
		if err := c.removeNamed(name); err != nil {
			return err
		}
	}
	return c.dropFlag()
}

// dropFlag has the next change recover the store again.
func (c *change) dropFlag() error {
	flag, err := wire.FindBdev(c.ctx, c.v.client, recoveredFlag(c.store.UUID))
	if err != nil || flag == nil {
		return err
	}
	return c.writer.Call(c.ctx, "bdev_null_delete", named{flag.Name}, nil)
}
