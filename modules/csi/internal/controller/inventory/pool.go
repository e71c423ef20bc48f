package inventory

import (
	"context"
	"slices"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// Taken is what a volume takes in bytes, of a size in bytes, of the drive or pool
// that it is on. Errors: capacity.ErrInvalid, capacity.ErrOutOfRange.
func Taken(volume v1alpha1.Slice, size int64) (int64, error) {
	if v := model.StorageOf(volume); v.Pool != "" {
		return capacity.Zvol(size, int64(v.VolBlockSize))
	}
	return size, nil
}

// room is what placement can still give of a pool in bytes: its sample without what
// distort-manager has reserved of it, and for thin volumes that times the overcommit ratio.
func room(owner *v1alpha1.StorageNode, pool *v1alpha1.PoolStatus, thin bool) int64 {
	free := eligibility.Unreserved(owner, pool)
	return max(free, capacity.Overcommitted(free, eligibility.Overcommit(pool, thin)))
}

// poolFree is the room on a volume's pool.
func (i *Inventory) poolFree(ctx context.Context, v model.Storage) (bytes int64, known bool, err error) {
	owner, err := i.owner(ctx, v.Node)
	if err != nil || owner == nil {
		return 0, false, err
	}
	at := slices.IndexFunc(owner.Status.Pools, func(p v1alpha1.PoolStatus) bool { return p.GUID == v.Pool })
	if at < 0 {
		return 0, false, nil
	}
	return room(owner, &owner.Status.Pools[at], v.Thin), true, nil
}

// countPools adds the pools of a node.
func countPools(owner *v1alpha1.StorageNode, want request.Capacity, declared map[v1alpha1.PoolGUID]int, sum *Capacity) {
	if len(owner.Status.Reservations) >= v1alpha1.MaxReservations {
		return
	}
	for n := range owner.Status.Pools {
		pool := &owner.Status.Pools[n]
		if eligibility.Pool(owner, pool, declared[pool.GUID] > 1) != "" {
			continue
		}
		if want.Pool != "" && pool.Name != want.Pool {
			continue
		}
		free := largestZvol(room(owner, pool, want.Thin), want.BlockSize)
		sum.Total += free
		sum.Largest = max(sum.Largest, free)
	}
}

// largestZvol is the size in bytes of the largest volume that takes no more than
// this space in bytes.
func largestZvol(space int64, blockSize int32) int64 {
	taken, err := capacity.Zvol(space, int64(blockSize))
	if err != nil {
		return 0
	}
	// A smaller volume has no more metadata than one of the whole space.
	return max(0, space-(taken-space)) / capacity.Unit * capacity.Unit
}
