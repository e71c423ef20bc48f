package gpt

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/extent"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/ondisk"
)

// Create implements Partitioner.
func (m *Manager) Create(ctx context.Context, d inventory.Drive, s drive.Spec) (drive.Volume, error) {
	if err := checkDrive(d); err != nil {
		return drive.Volume{}, err
	}
	if err := checkSpec(s); err != nil {
		return drive.Volume{}, fmt.Errorf("drive %q: %w", d.Serial, err)
	}
	var v drive.Volume
	err := m.onVolume(ctx, d, s.UUID, func(ctx context.Context, w *work) (err error) {
		v, err = w.allocate(ctx, allocation{
			choose: func(l layout) (extent.Range, error) { return chooseNew(d, l, s) },
			entry:  func(l layout, region extent.Range) (entry, error) { return newEntry(d, l, s, region) },
			label:  s.Label,
		})
		return err
	})
	if err != nil {
		return drive.Volume{}, err
	}
	return v, nil
}

// chooseNew returns the region of a new partition: the one that is being zeroed for it, or
// else the first gap that holds it.
func chooseNew(d inventory.Drive, l layout, s drive.Spec) (extent.Range, error) {
	if e, exists := l.byUUID(s.UUID); exists {
		if !e.ours() || e.Size != s.SizeBytes {
			return extent.Range{}, fmt.Errorf("drive %q: partition %s: %w: it has %d bytes and type %s, wanted %d bytes and type %s",
				d.Serial, s.UUID, storage.ErrConflict, e.Size, e.Type, s.SizeBytes, TypeGUID)
		}
		return extent.Range{}, nil
	}
	start, _, err := place(d, l.table, l.taken, s.SizeBytes)
	if begun := l.reserved[s.UUID]; begun.Size() == s.SizeBytes && extent.Set(gaps(l.table, l.taken)).Within(begun).Size() == begun.Size() {
		start = begun.Start
	}
	return extent.Of(start, start+s.SizeBytes), err
}

func newEntry(d inventory.Drive, l layout, s drive.Spec, region extent.Range) (entry, error) {
	_, number, err := place(d, l.table, l.taken, s.SizeBytes)
	return entry{Number: number, UUID: s.UUID, Type: TypeGUID, Name: s.Name, Start: region.Start, Size: s.SizeBytes}, err
}

// How long Create and Delete wait for a device node, and for udev to close a partition that
// it probes.
const (
	settleStep  = 50 * time.Millisecond
	settleSteps = 100
)

// activate makes the kernel know the partition with the size that the table has, if
// it does not yet, and waits for its node. A kill between the table's change and
// here is made good by the next Create or Grow.
func (m *Manager) activate(ctx context.Context, d inventory.Drive, e entry) (drive.Volume, error) {
	var tried error
	for range settleSteps {
		parts, err := m.kernel.Partitions(d.Name, e.Number)
		if err != nil {
			return drive.Volume{}, fmt.Errorf("drive %q: %w", d.Serial, err)
		}
		if p, ok := find(parts, e); ok {
			v := e.volume()
			v.DevicePath, v.Dev = p.Path, p.Dev
			// The node must be this partition's: a name may be an older one's.
			n, err := m.blocks.Number(p.Path)
			if err == nil && n == p.Dev {
				return v, nil
			}
			tried = fmt.Errorf("node %s is %s, not %s: %w", p.Path, n, p.Dev, orMismatch(err))
		} else {
			how := ondisk.Add
			if i := slices.IndexFunc(parts, func(p inventory.Partition) bool { return p.Number == e.Number }); i >= 0 {
				if parts[i].StartBytes != e.Start || parts[i].SizeBytes > e.Size {
					return drive.Volume{}, fmt.Errorf("drive %q: partition %s: %w: the kernel has number %d at %d with %d bytes, the table at %d with %d bytes",
						d.Serial, e.UUID, storage.ErrDamaged, e.Number, parts[i].StartBytes, parts[i].SizeBytes, e.Start, e.Size)
				}
				how = ondisk.Resize
			}
			// The kernel is busy when somebody else was faster: what it shows decides.
			if tried = m.tables.TellKernel(d, how, ondisk.Entry(e)); tried != nil && !errors.Is(tried, unix.EBUSY) && !errors.Is(tried, unix.ENXIO) {
				return drive.Volume{}, fmt.Errorf("drive %q: partition %s: %w", d.Serial, e.UUID, tried)
			}
			if parts, err = m.kernel.Partitions(d.Name, e.Number); err == nil {
				if _, ok := find(parts, e); ok {
					continue
				}
			}
		}
		if err := m.wait(ctx, settleStep); err != nil {
			return drive.Volume{}, fmt.Errorf("drive %q: wait for the node of partition %s: %w", d.Serial, e.UUID, err)
		}
	}
	return drive.Volume{}, fmt.Errorf("drive %q: the kernel does not show partition %s (number %d): %w", d.Serial, e.UUID, e.Number, orMismatch(tried))
}
