package gpt

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"golang.org/x/sys/unix"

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
	var e entry
	var first bool
	err := w.locked(ctx, func() (err error) {
		e, first, err = w.withdraw(ctx)
		return err
	})
	if err != nil || e == (entry{}) {
		return err
	}
	// All of it, whatever it reads like: the next volume is another user's.
	region := e.span()
	if first {
		region.Start = max(region.Start, region.End-drive.PromptBytes)
	}
	zeroed, err := w.zero(ctx, extent.Set{region})
	if err != nil {
		return err
	}
	left := e.Size - zeroed.Size()
	if err := w.locked(ctx, func() error { return w.free(ctx, e, left) }); err != nil || left == 0 {
		return err
	}
	return &drive.ZeroingError{Serial: w.drive.Serial, Left: left}
}

// withdraw makes the kernel forget the partition, and returns its entry and whether the kernel
// had it; the zero entry when there is none.
func (w *work) withdraw(ctx context.Context) (_ entry, known bool, _ error) {
	t, err := w.readProbed(ctx, w.drive, w.asked)
	if errors.Is(err, ErrNotInitialised) || errors.Is(err, errVolumeGroup) {
		return entry{}, false, nil
	}
	if err != nil {
		return entry{}, false, err
	}
	w.partitioned = len(t.entries) > 0
	e, ok := t.byUUID(w.uuid)
	switch {
	case !ok:
		return entry{}, false, w.recordClean(t, extent.Range{})
	case !e.ours():
		return entry{}, false, fmt.Errorf("drive %q: partition %s: %w: its type is %s, not %s", w.drive.Serial, w.uuid, storage.ErrForeign, e.Type, TypeGUID)
	}
	if known, err = w.hide(ctx, w.drive, e); err != nil {
		return entry{}, false, err
	}
	return e, known, w.checkHidden(w.drive, e)
}

// free takes what was zeroed out of the table: all but the first left bytes of the entry.
func (w *work) free(ctx context.Context, e entry, left int64) error {
	d := w.drive
	t, err := w.read(ctx, d)
	if err != nil {
		return err
	}
	if now, _ := t.byUUID(e.UUID); now != e {
		return fmt.Errorf("drive %q: %w: partition %+v became %+v while it was zeroed", d.Serial, storage.ErrDamaged, e, now)
	}
	rest := e
	rest.Size = left
	after, err := w.setEntry(ctx, t, rest)
	if err != nil {
		return err
	}
	if left == 0 {
		// udev may have read the table again in between and told the kernel.
		_, err = w.hide(ctx, d, e)
	}
	return errors.Join(err, w.recordClean(after, extent.Of(rest.end(), e.end())))
}

// recordClean adds a region to the clean map. A drive without partitions may be given back
// and used by others, so its map keeps only what is being zeroed for a volume.
func (w *work) recordClean(t table, region extent.Range) error {
	stored, err := w.readMap(w.drive, t)
	if err != nil {
		return err
	}
	known := cleanMap{stored.clean.Plus(region), stored.zeroed}.of(t)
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
func (m *Manager) checkHidden(d inventory.Drive, e entry) error {
	parts, err := m.kernel.Partitions(d.Name)
	if err != nil {
		return fmt.Errorf("drive %q: %w", d.Serial, err)
	}
	for _, p := range parts {
		if p.StartBytes < e.end() && e.Start < p.StartBytes+p.SizeBytes {
			return fmt.Errorf("drive %q: partition %s: %w: the kernel has %s at %d with %d bytes, which overlaps it",
				d.Serial, e.UUID, storage.ErrDamaged, p.Name, p.StartBytes, p.SizeBytes)
		}
	}
	return nil
}
