package gpt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/extent"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/ondisk"
	"github.com/distort-io/distort/modules/agent/internal/telemetry/steps"
)

// TypeGUID is the partition type of DISTORT's volumes. With a type of their own,
// no tool that mounts or grows partitions by type takes them for its own.
const TypeGUID = "e1c2a5b4-6f0d-4c7e-9a35-d15707000001"

const maxEntries = ondisk.MaxEntries

type entry ondisk.Entry

func (e entry) end() int64 { return e.Start + e.Size }

func (e entry) span() extent.Range { return extent.Of(e.Start, e.end()) }

func (e entry) ours() bool { return e.Type == TypeGUID }

func (e entry) volume() drive.Volume {
	return drive.Volume{UUID: e.UUID, Name: e.Name, Number: e.Number, StartBytes: e.Start, SizeBytes: e.Size}
}

// table is a GPT with its entries by start.
type table struct {
	guid    string
	first   int64 // first usable byte
	last    int64 // first byte that is not usable any more
	entries []entry
}

func (t table) byUUID(uuid string) (entry, bool) {
	for _, e := range t.entries {
		if e.UUID == uuid {
			return e, true
		}
	}
	return entry{}, false
}

// with returns the table after these entries were written. One of size 0 is removed.
func (t table) with(changed ...entry) table {
	t.entries = slices.Clone(t.entries)
	for _, c := range changed {
		t.entries = slices.DeleteFunc(t.entries, func(e entry) bool { return e.UUID == c.UUID })
		if c.Size > 0 {
			t.entries = append(t.entries, c)
		}
	}
	slices.SortFunc(t.entries, byStart)
	return t
}

func byStart(a, b entry) int { return cmp.Or(cmp.Compare(a.Start, b.Start), a.Number-b.Number) }

// readProbed reads the table of a drive that carries a whole table of DISTORT's and nothing else.
func (m *Manager) readProbed(ctx context.Context, d inventory.Drive) (table, error) {
	if found := m.prober.Probe(ctx, d); found.Verdict != media.Distort {
		return table{}, refusal(d, found)
	}
	return m.read(ctx, d)
}

// read reads the table, and refuses one with another GUID.
func (m *Manager) read(ctx context.Context, d inventory.Drive) (table, error) {
	if err := ctx.Err(); err != nil {
		return table{}, fmt.Errorf("drive %q: %w", d.Serial, err)
	}
	raw, err := m.tables.Table(d)
	if err != nil {
		return table{}, tableError(d, "read partition table", err)
	}
	t := table{guid: raw.GUID, first: raw.First, last: raw.Last}
	for _, e := range raw.Entries {
		t.entries = append(t.entries, entry(e))
	}
	slices.SortFunc(t.entries, byStart)
	if err := t.check(); err != nil {
		return table{}, fmt.Errorf("drive %q: %w: %w", d.Serial, storage.ErrDamaged, err)
	}
	if own := d.DiskGUID(); t.guid != own {
		return table{}, fmt.Errorf("drive %q: %w: its table is %s, not %s", d.Serial, storage.ErrForeign, t.guid, own)
	}
	return t, nil
}

func tableError(d inventory.Drive, doing string, err error) error {
	if errors.Is(err, ondisk.ErrInvalid) {
		err = fmt.Errorf("%w: %w", storage.ErrDamaged, err)
	}
	return fmt.Errorf("drive %q: %s: %w", d.Serial, doing, err)
}

// setEntries writes entries to the table, removes those of size 0, and returns the table as it
// reads back. Who shrinks an entry has made sure that the kernel does not know it and that
// what it loses reads zero.
func (w *work) setEntries(ctx context.Context, t table, want ...entry) (table, error) {
	d, began := w.drive, time.Now()
	open, err := w.writer()
	if err != nil {
		return table{}, err
	}
	raw := make([]ondisk.Entry, len(want))
	for i, e := range want {
		raw[i] = ondisk.Entry(e)
	}
	err = w.tables.SetEntries(open, d, raw...)
	steps.Note(ctx, steps.Step{Name: "write partition table", Began: began, Err: err})
	if err != nil {
		return table{}, tableError(d, "write partition table", err)
	}
	after, err := w.read(ctx, d)
	if err != nil {
		return table{}, err
	}
	if !slices.Equal(after.entries, t.with(want...).entries) {
		return table{}, fmt.Errorf("drive %q: %w: after partitions %+v were written the table has %+v", d.Serial, storage.ErrDamaged, want, after.entries)
	}
	w.partitioned = len(after.entries) > 0
	return after, nil
}

// check refuses a table in which entries overlap or share a GUID.
func (t table) check() error {
	uuids := map[string]int{}
	for i, e := range t.entries {
		if other, ok := uuids[e.UUID]; ok {
			return fmt.Errorf("partitions %d and %d have the same UUID %s", other, e.Number, e.UUID)
		}
		uuids[e.UUID] = e.Number
		if i > 0 && t.entries[i-1].end() > e.Start {
			return fmt.Errorf("partitions %d and %d overlap", t.entries[i-1].Number, e.Number)
		}
	}
	return nil
}

// find returns the kernel's partition for the entry: same number and place.
func find(parts []inventory.Partition, e entry) (inventory.Partition, bool) {
	for _, p := range parts {
		if p.Number == e.Number && p.StartBytes == e.Start && p.SizeBytes == e.Size {
			return p, true
		}
	}
	return inventory.Partition{}, false
}
