package gpt

import (
	"context"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/extent"
)

// layout is a drive as read under its lock.
type layout struct {
	table
	// taken are the kernel's partitions, and the regions that are reserved for other volumes.
	taken []inventory.Partition
	// reserved are the reservations of all volumes.
	reserved map[string]extent.Range
}

// allocation gives a free region to a volume. Both functions run under the drive's lock.
type allocation struct {
	// choose returns the region; an empty one when the volume has its size already.
	choose func(layout) (extent.Range, error)
	// commit writes the region, which is clean by then, to the table and returns the entry.
	commit func(layout, extent.Range) (entry, error)
}

// allocate zeroes what is not known to be clean of the chosen region, and commits it. When
// the call's time is up before that, the error is a *drive.ZeroingError and the clean map
// has the progress. No entry ever covers a byte that is not clean.
func (w *work) allocate(ctx context.Context, a allocation) (v drive.Volume, err error) {
	var dirty, zeroed extent.Set
	advance := func() error {
		return w.locked(ctx, func() (err error) {
			var t table
			if zeroed == nil {
				t, err = w.readProbed(ctx, w.drive, w.asked)
			} else {
				t, err = w.read(ctx, w.drive)
			}
			if w.partitioned = len(t.entries) > 0; err == nil {
				v, dirty, err = w.advance(ctx, t, a, zeroed)
			}
			return err
		})
	}
	if err := advance(); err != nil || len(dirty) == 0 {
		return v, err
	}
	if zeroed, err = w.zero(ctx, dirty); err != nil {
		return drive.Volume{}, err
	}
	if err := advance(); err != nil || len(dirty) == 0 {
		return v, err
	}
	return drive.Volume{}, &drive.ZeroingError{Serial: w.drive.Serial, Left: dirty.Size()}
}

// advance records what was zeroed, and either returns the volume or reserves its region and
// returns what is still to be zeroed of that.
func (w *work) advance(ctx context.Context, t table, a allocation, zeroed extent.Set) (drive.Volume, extent.Set, error) {
	l, err := w.layoutOf(t)
	if err != nil {
		return drive.Volume{}, nil, err
	}
	region, err := a.choose(l)
	if err != nil {
		return drive.Volume{}, nil, err
	}
	stored, err := w.readMap(w.drive, t)
	if err != nil {
		return drive.Volume{}, nil, err
	}
	known := cleanMap{stored.clean.Plus(zeroed...), stored.zeroed}.of(t)
	if region != l.reserved[w.uuid] {
		if known.clean, err = w.stillClean(ctx, known.clean, region); err != nil {
			return drive.Volume{}, nil, err
		}
	}
	if dirty := (extent.Set{}).Plus(region).Minus(known.clean...); len(dirty) > 0 {
		if !t.hasSpaceForMap() && zeroed != nil {
			return drive.Volume{}, nil, fmt.Errorf("drive %q: %w: a partition begins before byte %d, where the progress of zeroing is kept",
				w.drive.Serial, storage.ErrDamaged, mapOffset+mapBytes)
		}
		w.reserved.hold(w.drive.Serial, w.uuid, region)
		return drive.Volume{}, dirty, w.writeMap(t, stored, known)
	}
	// The map goes first: once the entry exists, a host may write.
	known.clean = known.clean.Minus(region)
	if _, exists := t.byUUID(w.uuid); !exists {
		known.zeroed = append(known.zeroed, w.uuid)
	}
	if err := w.writeMap(t, stored, known); err != nil {
		return drive.Volume{}, nil, err
	}
	e, err := a.commit(l, region)
	if err != nil {
		return drive.Volume{}, nil, err
	}
	w.reserved.drop(w.drive.Serial, w.uuid)
	v, err := w.activate(ctx, w.drive, e)
	v.Zeroed = err == nil && slices.Contains(known.zeroed, w.uuid)
	return v, nil, err
}

func (w *work) layoutOf(t table) (layout, error) {
	parts, err := w.kernel.Partitions(w.drive.Name)
	if err != nil {
		return layout{}, fmt.Errorf("drive %q: %w", w.drive.Serial, err)
	}
	l := layout{table: t, taken: slices.Clone(parts), reserved: w.reserved.on(w.drive.Serial)}
	for uuid, s := range l.reserved {
		if uuid != w.uuid {
			l.taken = append(l.taken, inventory.Partition{StartBytes: s.Start, SizeBytes: s.Size()})
		}
	}
	return l, nil
}

// stillClean returns the clean regions without those in the region that samples contradict.
func (w *work) stillClean(ctx context.Context, clean extent.Set, region extent.Range) (extent.Set, error) {
	for _, s := range clean.Within(region) {
		switch blank, err := w.seemsBlank(ctx, w.drive, s); {
		case err != nil:
			return nil, err
		case !blank:
			return nil, nil // somebody else writes to the drive
		}
	}
	return clean, nil
}
