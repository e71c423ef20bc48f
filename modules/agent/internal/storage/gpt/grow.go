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

// Grow implements Partitioner.
func (m *Manager) Grow(ctx context.Context, d inventory.Drive, s drive.Spec, kept func(context.Context) ([]drive.Spec, error)) (drive.Volume, error) {
	if err := checkDrive(d); err != nil {
		return drive.Volume{}, err
	}
	if err := checkSpec(s); err != nil {
		return drive.Volume{}, fmt.Errorf("drive %q: %w", d.Serial, err)
	}
	var v drive.Volume
	err := m.onVolume(ctx, d, s.UUID, func(ctx context.Context, w *work) (err error) {
		// The table gets the new size first, and then the kernel, which takes it for an open
		// partition too. A run that was killed in between is finished by the next call.
		v, err = w.allocate(ctx, allocation{
			choose: func(l layout) (extent.Range, error) { return chooseBehind(ctx, d, l, s, kept) },
			entry: func(l layout, _ extent.Range) (entry, error) {
				e, _ := l.byUUID(s.UUID)
				e.Size = s.SizeBytes
				return e, nil
			},
		})
		return err
	})
	if err != nil {
		return drive.Volume{}, err
	}
	return v, nil
}

// chooseBehind returns the region by which the partition grows.
func chooseBehind(ctx context.Context, d inventory.Drive, l layout, s drive.Spec, kept func(context.Context) ([]drive.Spec, error)) (extent.Range, error) {
	e, ok := l.byUUID(s.UUID)
	if !ok || !e.ours() {
		return extent.Range{}, fmt.Errorf("drive %q: %w: expand partition %s: the table has no volume of that UUID", d.Serial, storage.ErrInvalid, s.UUID)
	}
	if e.Size >= s.SizeBytes {
		return extent.Range{}, nil
	}
	placed, err := kept(ctx)
	if err != nil {
		return extent.Range{}, fmt.Errorf("drive %q: %w", d.Serial, err)
	}
	// Those that are being zeroed have their region already.
	placed = slices.DeleteFunc(slices.Clone(placed), func(p drive.Spec) bool { return l.reserved[p.UUID] != extent.Range{} })
	return extent.Of(e.end(), e.Start+s.SizeBytes), spaceBehind(d, l.table, l.taken, e, s.SizeBytes, placed)
}

// spaceBehind reports whether the partition can have that size, and what stays free
// is still enough for the pending volumes.
func spaceBehind(d inventory.Drive, t table, parts []inventory.Partition, e entry, size int64, reserved []drive.Spec) error {
	free := gaps(t, parts)
	i := slices.IndexFunc(free, func(g extent.Range) bool { return g.Start == e.end() })
	behind := int64(0)
	if i >= 0 {
		behind = free[i].Size()
		free[i].Start += min(behind, size-e.Size)
	}
	full := func(why string) error {
		return fmt.Errorf("drive %q: %w to expand partition %s from %d to %d bytes: %d bytes are free behind it%s",
			d.Serial, storage.ErrNoSpace, e.UUID, e.Size, size, behind, why)
	}
	if size-e.Size > behind {
		return full("")
	}
	var wanted []int64
	var sum int64
	for _, s := range reserved {
		if _, made := t.byUUID(s.UUID); !made {
			wanted = append(wanted, s.SizeBytes)
			sum += s.SizeBytes
		}
	}
	if !holdsAll(free, wanted) {
		return full(fmt.Sprintf(", and %d partitions of together %d bytes that were placed on the drive come first", len(wanted), sum))
	}
	return nil
}
