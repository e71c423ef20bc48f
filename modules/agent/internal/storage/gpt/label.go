package gpt

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Each entry of the table has a slot for its medium.Label behind the clean map, with one line of text:
//
//	DISTORT-LABEL <label>
//
// It is written before the entry and stays after it. A label counts only for the partition whose name
// follows from it.
const (
	labelsOffset = 640 << 10
	labelBytes   = 1 << 10
	labelMagic   = "DISTORT-LABEL "
	// labelBlock is the unit of reads and writes. The other slots in it are rewritten as they are, so a
	// torn write cannot change them.
	labelBlock = 4 << 10
)

// hasSpaceForLabels is hasSpaceForMap for the slots.
func (t table) hasSpaceForLabels() bool {
	return !slices.ContainsFunc(t.entries, func(e entry) bool { return e.Start < labelsOffset+maxEntries*labelBytes })
}

// readSlot returns the block that has the slot of a partition, where that is, and the slot in it.
func (m *Manager) readSlot(d inventory.Drive, number int) (block []byte, offset int64, slot []byte, err error) {
	at := labelsOffset + int64(number-1)*labelBytes
	offset = at / labelBlock * labelBlock
	if block, err = m.blocks.Read(d.Path, offset, labelBlock); err != nil {
		return nil, 0, nil, fmt.Errorf("drive %q: read the label of partition %d: %w", d.Serial, number, err)
	}
	return block, offset, block[at-offset:][:labelBytes], nil
}

func (w *work) writeLabel(t table, number int, label string) error {
	if label == "" || !t.hasSpaceForLabels() {
		return nil
	}
	block, offset, slot, err := w.readSlot(w.drive, number)
	if err != nil {
		return err
	}
	clear(slot)
	copy(slot, labelMagic+label+"\n")
	if err := w.write(offset, block); err != nil {
		return fmt.Errorf("drive %q: write the label of partition %d: %w", w.drive.Serial, number, err)
	}
	return nil
}

func labelIn(slot []byte) string {
	line, _, _ := strings.Cut(string(slot), "\n")
	return strings.TrimPrefix(line, labelMagic)
}

// Relabel implements Partitioner. It does not take the volume's lock, whose release would end the reservation of an expansion.
func (m *Manager) Relabel(ctx context.Context, d inventory.Drive, uuid string, change func(string) string) (string, error) {
	var label string
	err := m.onVolume(ctx, d, "label", func(ctx context.Context, w *work) error {
		return w.locked(ctx, func() error {
			t, err := m.read(ctx, d)
			if err != nil {
				return err
			}
			e, found := t.byUUID(uuid)
			if !found {
				return fmt.Errorf("%w: drive %q has no partition %s", storage.ErrLost, d.Serial, uuid)
			}
			w.partitioned = true
			_, _, slot, err := m.readSlot(d, e.Number)
			if label = change(labelIn(slot)); err != nil || label == labelIn(slot) {
				return err
			}
			if t, err = m.readProbed(ctx, d); err != nil {
				return err
			}
			return w.writeLabel(t, e.Number, label)
		})
	})
	if err != nil {
		return "", err // the call may still be running
	}
	return label, nil
}

// Describe implements Partitioner.
func (m *Manager) Describe(d inventory.Drive, v drive.Volume) (v1alpha1.Orphan, error) {
	_, _, slot, err := m.readSlot(d, v.Number)
	if err != nil {
		return v1alpha1.Orphan{}, err
	}
	o := v.Orphan(backend.GPT, labelIn(slot))
	if o.Label == "" {
		start, err := m.blocks.Read(d.Path, v.StartBytes, storage.SuperblockBytes)
		if err != nil {
			return o, fmt.Errorf("drive %q: read partition %s: %w", d.Serial, v.UUID, err)
		}
		o.Filesystem = storage.FilesystemIn(start)
	}
	return o, nil
}
