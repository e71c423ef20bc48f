package gpt

import (
	"context"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
)

// tableBytes at each end of a drive cover a copy of the table and, at the start, the clean map.
const tableBytes = 1 << 20

// Replace gives a drive to another volume manager: it calls format while the drive is locked,
// blank and unused. A table of DISTORT's without partitions is removed first.
func (m *Manager) Replace(ctx context.Context, d inventory.Drive, format func() error) error {
	if err := checkDrive(d); err != nil {
		return err
	}
	return m.onVolume(ctx, d, "", func(ctx context.Context, w *work) error {
		return w.locked(ctx, func() error {
			if err := m.checkUnused(d); err != nil {
				return err
			}
			found := m.prober.Probe(ctx, d)
			if found.Verdict == media.Distort || lacksOnlyBackup(d, found) {
				if err := w.removeTable(ctx); err != nil {
					return err
				}
				found = m.prober.Probe(ctx, d)
			}
			if found.Verdict != media.Blank {
				return refusal(d, found)
			}
			return format()
		})
	})
}

// lacksOnlyBackup is the state in which a crash can leave removeTable.
func lacksOnlyBackup(d inventory.Drive, f media.Finding) bool {
	return f.Verdict == media.Damaged && slices.ContainsFunc(f.Signatures, func(s media.Signature) bool { return s.Type == "gpt" && s.Offset == d.BlockBytes })
}

// removeTable zeroes the backup first: alone it would not show that the drive is DISTORT's.
func (w *work) removeTable(ctx context.Context) error {
	d := w.drive
	t, err := w.read(ctx, d)
	if err != nil {
		return err
	}
	parts, err := w.kernel.Partitions(d.Name)
	if err != nil {
		return fmt.Errorf("drive %q: %w", d.Serial, err)
	}
	if n := max(len(t.entries), len(parts), len(w.reserved.on(d.Serial))); n > 0 {
		return fmt.Errorf("drive %q: %w: it has %d partitions, and keeps its layout until they are gone", d.Serial, storage.ErrBusy, n)
	}
	open, err := w.writer()
	if err != nil {
		return err
	}
	for _, offset := range []int64{d.SizeBytes - tableBytes, 0} {
		if err := open.Zero(ctx, offset, tableBytes); err != nil {
			return fmt.Errorf("drive %q: remove its empty partition table: %w", d.Serial, err)
		}
	}
	return w.close()
}
