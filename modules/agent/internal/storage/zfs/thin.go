package zfs

import (
	"context"
	"fmt"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// thinProperty marks a volume that is meant to have no reservation. A clone has none at first
// either, so the reservation alone does not tell.
const thinProperty = "distort:thin"

// Space is a pool's capacity with the promises to thin volumes, which ZFS knows nothing of.
type Space struct {
	// FreeBytes is what a volume with a reservation can take. A thin one can have the overcommit
	// ratio times as much.
	FreeBytes int64
	// Thin is nil for a pool without thin volumes and overcommit.
	Thin *v1alpha1.PoolThinStatus
	// Full is true if thin volumes can write nothing new.
	Full bool
}

// Space accounts for the sample's thin volumes. Each is promised what it uses, with its snapshots,
// and enough to overwrite all of itself. So with a ratio of 1 it counts like a reservation.
func (s Sample) Space(ratio float64) Space {
	var used, promised int64
	for _, v := range s.Volumes {
		if v.Thin {
			used += v.UsedBytes
			promised = capacity.Sum(promised, capacity.Sum(v.UsedBytes, max(0, v.promised(v.SizeBytes)-v.WrittenBytes)))
		}
	}
	if promised == 0 && ratio <= 1 {
		return Space{FreeBytes: s.FreeBytes}
	}
	reachable := used + s.FreeBytes
	thin := &v1alpha1.PoolThinStatus{OvercommitRatio: max(1, ratio), DataPercent: int32(100 * float64(used) / float64(max(1, reachable)))}
	overcommitted := promised > 0 && (ratio > 1 || promised > reachable)
	full := overcommitted && s.FreeBytes < capacity.Unit
	if thin.NearlyFull = full || overcommitted && thin.DataPercent >= v1alpha1.ThinPoolThresholdPercent; thin.NearlyFull {
		return Space{Thin: thin, Full: full}
	}
	return Space{FreeBytes: min(s.FreeBytes, max(0, reachable-capacity.ThinShare(promised, ratio))), Thin: thin}
}

// promised is what the volume needs to hold this size, with the metadata of a zvol.
func (v Volume) promised(size int64) int64 {
	if whole, err := capacity.Zvol(size, v.BlockSize); err == nil && !v.Filesystem {
		return whole
	}
	return size
}

// share is what so many more bytes of the volume take of Space.FreeBytes.
func (v Volume) share(p Pool, bytes int64) int64 {
	if v.Thin {
		return capacity.ThinShare(bytes, p.OvercommitRatio)
	}
	return bytes
}

// admitNew is admit for a volume that is about to be created. Placement went by a sample, and a
// snapshot or an expansion may have taken the space since.
func (m *Manager) admitNew(ctx context.Context, p Pool, s Spec) error {
	if _, reservedOnly := m.reservedOnly.Load(p.GUID); reservedOnly && !s.Thin {
		return nil
	}
	if s.Thin {
		defer m.reservedOnly.Delete(p.GUID)
	}
	v := Volume{Filesystem: s.Filesystem, BlockSize: int64(s.BlockSize), Thin: s.Thin}
	return m.admit(ctx, p, v.share(p, v.promised(s.SizeBytes)), s.Thin)
}

// admit refuses what would take the space that thin volumes count for. On a pool without any, ZFS
// does that itself, unless the bytes are for the first thin volume.
func (m *Manager) admit(ctx context.Context, p Pool, bytes int64, thin bool) error {
	sample, err := m.sample(ctx, p)
	if err != nil {
		return err
	}
	switch space := sample.Space(p.OvercommitRatio); {
	case space.Thin == nil && !thin:
	case space.Thin != nil && space.Thin.NearlyFull:
		return fmt.Errorf("%w: thin volumes use %d%% of their space, and the pool takes nothing new from %d%% on",
			ErrNoSpace, space.Thin.DataPercent, v1alpha1.ThinPoolThresholdPercent)
	case bytes > space.FreeBytes:
		return fmt.Errorf("%w: %d bytes are needed, and %d are not promised to thin volumes", ErrNoSpace, bytes, space.FreeBytes)
	}
	return nil
}
