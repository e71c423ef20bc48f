package gpt

import (
	"context"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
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
	// entry returns the volume's entry with a region that is not empty.
	entry func(layout, extent.Range) (entry, error)
	// label is that of a new volume.
	label string

	work *work
	// zeroed is what the call has zeroed since its last step.
	zeroed extent.Set
}

// allocated is the result of a step: the volume, or what is still to be zeroed of its reserved region.
type allocated struct {
	volume drive.Volume
	dirty  extent.Set
}

// allocate zeroes what is not known to be clean of the chosen region, and commits it. When
// the call's time is up before that, the error is a *drive.ZeroingError and the clean map
// has the progress. No entry ever covers a byte that is not clean.
func (w *work) allocate(ctx context.Context, a allocation) (drive.Volume, error) {
	a.work = w
	got, err := w.allocations.Join(ctx, w.drive, a)
	if err != nil || len(got.dirty) == 0 {
		return got.volume, err
	}
	if a.zeroed, err = w.zero(ctx, got.dirty); err != nil {
		return drive.Volume{}, err
	}
	if got, err = w.allocations.Join(ctx, w.drive, a); err != nil || len(got.dirty) == 0 {
		return got.volume, err
	}
	return drive.Volume{}, &drive.ZeroingError{Serial: w.drive.Serial, Left: got.dirty.Size()}
}

// draft is a drive with the changes of a batch, before they are written.
type draft struct {
	table
	parts   []inventory.Partition
	known   cleanMap
	changed []entry
	// labels are those of new partitions, by number.
	labels map[int]string
}

// allocateAll takes each allocation one step further.
func (m *Manager) allocateAll(ctx context.Context, d inventory.Drive, calls []*lock.Call[allocation, allocated]) error {
	defer m.count(d.Serial)
	read := m.read
	for _, c := range calls {
		if c.In.zeroed == nil { // its first step
			read = m.readProbed
		}
	}
	t, err := read(ctx, d)
	if err != nil {
		return err
	}
	if len(t.entries) == 0 {
		if err := m.checkUnused(d); err != nil {
			return err
		}
	}
	parts, err := m.kernel.Partitions(d.Name)
	if err != nil {
		return fmt.Errorf("drive %q: %w", d.Serial, err)
	}
	stored, err := m.readMap(d, t)
	if err != nil {
		return err
	}
	next := &draft{table: t, parts: parts, known: stored.of(t), labels: map[int]string{}}
	for _, c := range calls {
		c.Out.dirty, c.Err = next.add(c.Ctx, c.In)
	}
	if calls = lock.Going(calls); len(calls) == 0 {
		return nil
	}
	if err := calls[0].In.work.commit(ctx, t, stored, next); err != nil {
		return err
	}
	for _, c := range calls {
		w := c.In.work
		w.partitioned = len(next.entries) > 0
		if len(c.Out.dirty) == 0 {
			m.reserved.drop(d.Serial, w.uuid)
			e, _ := next.byUUID(w.uuid)
			c.Out.volume, c.Err = m.activate(c.Ctx, d, e)
			c.Out.volume.Zeroed = slices.Contains(next.known.zeroed, w.uuid)
		}
	}
	return nil
}

// add records what was zeroed, and either gives the volume its region or reserves that and
// returns what is still to be zeroed. After an error the draft is unchanged.
func (d *draft) add(ctx context.Context, a allocation) (extent.Set, error) {
	w, l := a.work, d.layoutFor(a.work)
	region, err := a.choose(l)
	if err != nil || region.Size() == 0 {
		return nil, err
	}
	for _, e := range d.entries {
		a.zeroed = a.zeroed.Minus(e.span())
	}
	clean := d.known.clean.Plus(a.zeroed...)
	if region != l.reserved[w.uuid] {
		if clean, err = w.stillClean(ctx, clean, region); err != nil {
			return nil, err
		}
	}
	if dirty := (extent.Set{region}).Minus(clean...); len(dirty) > 0 {
		if !d.hasSpaceForMap() && len(a.zeroed) > 0 {
			return nil, fmt.Errorf("drive %q: %w: a partition begins before byte %d, where the progress of zeroing is kept",
				w.drive.Serial, storage.ErrDamaged, mapOffset+mapBytes)
		}
		w.reserved.hold(w.drive.Serial, w.uuid, region)
		d.known.clean = clean
		return dirty, nil
	}
	e, err := a.entry(l, region)
	if err != nil {
		return nil, err
	}
	if _, exists := d.byUUID(w.uuid); !exists {
		d.known.zeroed, d.labels[e.Number] = append(d.known.zeroed, w.uuid), a.label
	}
	d.known.clean, d.table, d.changed = clean.Minus(region), d.with(e), append(d.changed, e)
	return nil, nil
}

func (d *draft) layoutFor(w *work) layout {
	l := layout{table: d.table, taken: slices.Clone(d.parts), reserved: w.reserved.on(w.drive.Serial)}
	for uuid, s := range l.reserved {
		if uuid != w.uuid {
			l.taken = append(l.taken, inventory.Partition{StartBytes: s.Start, SizeBytes: s.Size()})
		}
	}
	return l
}

// commit writes a draft. The map goes first: once an entry exists, a host may write.
func (w *work) commit(ctx context.Context, t table, stored cleanMap, next *draft) error {
	if err := w.writeMap(t, stored, next.known); err != nil || len(next.changed) == 0 {
		return err
	}
	for number, label := range next.labels {
		if err := w.writeLabel(t, number, label); err != nil {
			return err
		}
	}
	_, err := w.setEntries(ctx, t, next.changed...)
	return err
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
