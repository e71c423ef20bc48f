package zfs

import (
	"context"
	"fmt"
	"slices"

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
	// Overdrawn is true if thin volumes count for more than they can reach.
	Overdrawn bool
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
	left := reachable - capacity.ThinShare(promised, ratio)
	if thin.NearlyFull = full || overcommitted && thin.DataPercent >= v1alpha1.ThinPoolThresholdPercent; thin.NearlyFull {
		return Space{Thin: thin, Full: full, Overdrawn: left < 0}
	}
	return Space{FreeBytes: min(s.FreeBytes, max(0, left)), Thin: thin, Overdrawn: left < 0}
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

// budget admits the changes of one batch by one sample, before any of them is made.
type budget struct {
	m      *Manager
	sample *Sample
	// spent is the sum of what it has admitted, in bytes; thin is true if a thin volume is among that.
	spent int64
	thin  bool
}

func (m *Manager) budget() *budget { return &budget{m: m} }

// admitNew is admit for a volume that is about to be created. Placement went by a sample, and a
// snapshot or an expansion may have taken the space since.
func (b *budget) admitNew(ctx context.Context, p Pool, s Spec) error {
	if _, reservedOnly := b.m.reservedOnly.Load(p.GUID); reservedOnly && !s.Thin {
		b.spent = capacity.Sum(b.spent, s.share(p))
		return nil
	}
	if s.Thin {
		defer b.m.reservedOnly.Delete(p.GUID)
	}
	if s.Unwritten {
		return nil
	}
	return b.admit(ctx, p, s.share(p), s.Thin)
}

// share is what the volume will take of Space.FreeBytes.
func (s Spec) share(p Pool) int64 {
	v := Volume{Filesystem: s.Filesystem, BlockSize: int64(s.BlockSize), Thin: s.Thin}
	return v.share(p, v.promised(s.SizeBytes))
}

// admit refuses what would take the space that thin volumes or placed volumes count for. On a pool
// without any, ZFS does that itself, unless the bytes are for the first thin volume.
func (b *budget) admit(ctx context.Context, p Pool, bytes int64, thin bool) error {
	if b.sample == nil {
		sample, err := b.m.sample(ctx, p)
		if err != nil {
			return err
		}
		b.sample = &sample
	}
	sample := b.sample
	thin = thin || b.thin
	var placed int64
	for _, s := range p.Placed {
		if !slices.ContainsFunc(sample.Volumes, func(v Volume) bool { return v.UID == s.UID }) {
			placed = capacity.Sum(placed, s.share(p))
		}
	}
	switch space := sample.Space(p.OvercommitRatio); {
	case space.Thin == nil && !thin && placed == 0:
	case space.Thin != nil && space.Thin.NearlyFull:
		return fmt.Errorf("%w: thin volumes use %d%% of their space, and the pool takes nothing new from %d%% on",
			ErrNoSpace, space.Thin.DataPercent, v1alpha1.ThinPoolThresholdPercent)
	case capacity.Sum(b.spent, bytes) > space.FreeBytes-placed, space.Overdrawn:
		return fmt.Errorf("%w: %d bytes are needed, %d are not promised to thin volumes, and %d are kept for volumes that were placed on the pool",
			ErrNoSpace, bytes, max(0, space.FreeBytes-b.spent), placed)
	}
	b.spent, b.thin = capacity.Sum(b.spent, bytes), thin
	return nil
}

// takeSnapshots runs zfs snapshot with these options and names, after admit has passed.
func (m *Manager) takeSnapshots(ctx context.Context, p Pool, options, names []string) error {
	if _, err := m.run(ctx, "zfs", slices.Concat([]string{"snapshot"}, options, []string{"--"}, names)...); err != nil {
		return err
	}
	return m.confirmSnapshots(ctx, p, names)
}

// confirmSnapshots destroys new snapshots if they keep more than the pool can spare. ZFS counts a write only when it
// commits it, which a snapshot forces.
func (m *Manager) confirmSnapshots(ctx context.Context, p Pool, names []string) error {
	if _, reservedOnly := m.reservedOnly.Load(p.GUID); reservedOnly {
		return nil
	}
	sample, err := m.sample(ctx, p)
	if err != nil || !sample.Space(p.OvercommitRatio).Overdrawn {
		return err
	}
	for _, name := range names {
		if err := m.destroy(ctx, name); err != nil {
			return err
		}
	}
	return fmt.Errorf("%w: the latest writes would take what is promised to thin volumes", ErrNoSpace)
}
