package gpt

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/extent"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/ondisk"
)

// errMismatch: nothing failed, and still the state is not the wanted one.
var errMismatch = errors.New("state is not as expected")

func orMismatch(err error) error {
	if err == nil {
		return errMismatch
	}
	return err
}

// Delete implements Partitioner.
func (m *Manager) Delete(ctx context.Context, d inventory.Drive, uuid string) error {
	if err := checkDrive(d); err != nil {
		return err
	}
	if !uuidPattern.MatchString(uuid) {
		return fmt.Errorf("drive %q: %w: partition UUID %q: must be a lower-case UUID", d.Serial, storage.ErrInvalid, uuid)
	}
	return m.onVolume(ctx, d, uuid, func(ctx context.Context, w *work) error { return w.delete(ctx) })
}

// delete takes the partition from the kernel first: that is refused while anyone
// has it open, an export through nvmet included, which no other check sees. Then
// the region is zeroed, and only then the entry goes: as long as it is there, no
// other volume can get the region, and a killed run is finished by the next.
//
// A drive that is slow to zero may take hours, longer than any call: the entry is
// shrunk by what was zeroed at its end, so the table itself says what is left.
func (w *work) delete(ctx context.Context) error {
	w.reserved.drop(w.drive.Serial, w.uuid)
	got, err := w.withdrawals.Join(ctx, w.drive, w)
	e := got.entry
	if err != nil || e == (entry{}) {
		return err
	}
	// All of it, whatever it reads like: the next volume is another user's.
	region := e.span()
	if got.known {
		region.Start = max(region.Start, region.End-drive.PromptBytes)
	}
	zeroed, err := w.zero(ctx, extent.Set{region})
	if err != nil {
		return err
	}
	left := e.Size - zeroed.Size()
	if _, err := w.releases.Join(ctx, w.drive, release{w, e, left}); err != nil || left == 0 {
		return err
	}
	return &drive.ZeroingError{Serial: w.drive.Serial, Left: left}
}

// withdrawn is a partition that the kernel does not have any more.
type withdrawn struct {
	// entry is the zero entry if the table has none.
	entry entry
	// known is true if the kernel had it until now.
	known bool
}

// withdrawAll makes the kernel forget partitions.
func (m *Manager) withdrawAll(ctx context.Context, d inventory.Drive, calls []*lock.Call[*work, withdrawn]) error {
	defer m.count(d.Serial)
	t, err := m.readProbed(ctx, d)
	if errors.Is(err, ErrNotInitialised) || errors.Is(err, errVolumeGroup) {
		return nil
	}
	if err != nil {
		return err
	}
	for _, c := range calls {
		w := c.In
		w.partitioned = len(t.entries) > 0
		switch e, ok := t.byUUID(w.uuid); {
		case !ok:
			c.Err = w.recordClean(t)
		case !e.ours():
			c.Err = fmt.Errorf("drive %q: partition %s: %w: its type is %s, not %s", d.Serial, w.uuid, storage.ErrForeign, e.Type, TypeGUID)
		default:
			c.Out.entry = e
			c.Out.known, c.Err = m.hide(c.Ctx, d, e)
		}
	}
	parts, err := m.kernel.Partitions(d.Name)
	if err != nil {
		return fmt.Errorf("drive %q: %w", d.Serial, err)
	}
	for _, c := range lock.Going(calls) {
		c.Err = checkHidden(d, parts, c.Out.entry)
	}
	return nil
}

// release is a partition that was zeroed but for its first left bytes.
type release struct {
	work  *work
	entry entry
	left  int64
}

// releaseAll takes what was zeroed out of the table.
func (m *Manager) releaseAll(ctx context.Context, d inventory.Drive, calls []*lock.Call[release, struct{}]) error {
	defer m.count(d.Serial)
	t, err := m.read(ctx, d)
	if err != nil {
		return err
	}
	var rests []entry
	var zeroed []extent.Range
	for _, c := range calls {
		e := c.In.entry
		if now, _ := t.byUUID(e.UUID); now != e {
			c.Err = fmt.Errorf("drive %q: %w: partition %+v became %+v while it was zeroed", d.Serial, storage.ErrDamaged, e, now)
			continue
		}
		zeroed = append(zeroed, extent.Of(e.Start+c.In.left, e.end()))
		e.Size = c.In.left
		rests = append(rests, e)
	}
	if calls = lock.Going(calls); len(calls) == 0 {
		return nil
	}
	writer := calls[0].In.work
	after, err := writer.setEntries(ctx, t, rests...)
	if err != nil {
		return err
	}
	for _, c := range calls {
		c.In.work.partitioned = len(after.entries) > 0
		if c.In.left == 0 {
			// udev may have read the table again in between and told the kernel.
			_, c.Err = m.hide(c.Ctx, d, c.In.entry)
		}
	}
	return writer.recordClean(after, zeroed...)
}

// recordClean adds regions to the clean map. A drive without partitions may be given back
// and used by others, so its map keeps only what is being zeroed for a volume.
func (w *work) recordClean(t table, regions ...extent.Range) error {
	stored, err := w.readMap(w.drive, t)
	if err != nil {
		return err
	}
	known := cleanMap{stored.clean.Plus(regions...), stored.zeroed}.of(t)
	if len(t.entries) == 0 {
		known.clean = known.clean.Within(slices.Collect(maps.Values(w.reserved.on(w.drive.Serial)))...)
	}
	return w.writeMap(t, stored, known)
}

// hide makes the kernel forget the partition, and says whether it had it.
func (m *Manager) hide(ctx context.Context, d inventory.Drive, e entry) (known bool, _ error) {
	var tried error
	for range settleSteps {
		parts, err := m.kernel.Partitions(d.Name, e.Number)
		if err != nil {
			return known, fmt.Errorf("drive %q: %w", d.Serial, err)
		}
		i := slices.IndexFunc(parts, func(p inventory.Partition) bool { return p.Number == e.Number && p.StartBytes == e.Start })
		if i < 0 {
			return known, nil
		}
		p := parts[i]
		if err := m.checkTail(ctx, d, e, p); err != nil {
			return true, err
		}
		known, tried = true, m.tables.TellKernel(d, ondisk.Delete, ondisk.Entry(e))
		if tried == nil || errors.Is(tried, unix.ENXIO) {
			continue
		}
		if !errors.Is(tried, unix.EBUSY) {
			return true, fmt.Errorf("drive %q: partition %s: %w", d.Serial, e.UUID, tried)
		}
		// An export does not show here, and neither does udev.
		if uses, err := m.kernel.UsesNow(p.Name); err == nil && len(uses) > 0 {
			return true, fmt.Errorf("drive %q: partition %s: %w: %s", d.Serial, e.UUID, storage.ErrBusy, uses[0])
		}
		if err := m.wait(ctx, settleStep); err != nil {
			return true, fmt.Errorf("drive %q: partition %s: %w: %w", d.Serial, e.UUID, storage.ErrBusy, err)
		}
	}
	return true, fmt.Errorf("drive %q: partition %s: %w: the kernel does not release it, because it is open or exported: %w",
		d.Serial, e.UUID, storage.ErrBusy, orMismatch(tried))
}

// checkTail makes sure that a partition which the kernel has larger than the
// table is one whose deletion was cut off: the rest was zeroed then. Otherwise
// somebody else has changed the table, and there is data in what it lost.
func (m *Manager) checkTail(ctx context.Context, d inventory.Drive, e entry, p inventory.Partition) error {
	if p.SizeBytes <= e.Size {
		return nil // equal, or its growth was cut off
	}
	blank, err := m.seemsBlank(ctx, d, extent.Of(e.end(), e.Start+p.SizeBytes))
	if err != nil {
		return err
	}
	if !blank {
		return fmt.Errorf("drive %q: partition %s: %w: the kernel has %s with %d bytes, the table with %d bytes, and the rest is not blank",
			d.Serial, e.UUID, storage.ErrDamaged, p.Name, p.SizeBytes, e.Size)
	}
	return nil
}

// checkHidden makes sure that no partition of the kernel lies in the region that
// is about to be zeroed.
func checkHidden(d inventory.Drive, parts []inventory.Partition, e entry) error {
	for _, p := range parts {
		if p.StartBytes < e.end() && e.Start < p.StartBytes+p.SizeBytes {
			return fmt.Errorf("drive %q: partition %s: %w: the kernel has %s at %d with %d bytes, which overlaps it",
				d.Serial, e.UUID, storage.ErrDamaged, p.Name, p.StartBytes, p.SizeBytes)
		}
	}
	return nil
}
