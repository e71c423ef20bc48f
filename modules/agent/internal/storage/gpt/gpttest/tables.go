package gpttest

import (
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/ondisk"
)

// step runs do as a call of the Runner, so that a kill can fall on it.
func (d *Drive) step(of inventory.Drive, do func() error) error {
	done, err := d.runner.Step()
	if err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if of.Path != d.path() {
		return fmt.Errorf("open %s: %w", of.Path, unix.ENOENT)
	}
	result := do()
	if killed := done(); killed != nil {
		return killed
	}
	return result
}

// Table implements gpt.Tables.
func (d *Drive) Table(of inventory.Drive) (t ondisk.Table, _ error) {
	err := d.step(of, func() error {
		if d.label != "gpt" || !d.primary && !d.backup {
			return ondisk.ErrInvalid
		}
		t = ondisk.Table{GUID: strings.ToLower(d.id), First: d.first * d.block, Last: (d.lastUsable() + 1) * d.block}
		for _, n := range slices.Sorted(maps.Keys(d.entries)) {
			p := d.entries[n]
			t.Entries = append(t.Entries, ondisk.Entry{
				Number: n, UUID: strings.ToLower(p.UUID), Type: strings.ToLower(p.Type), Name: p.Name, Start: p.Start * d.block, Size: p.Size * d.block,
			})
		}
		return nil
	})
	return t, err
}

func (d *Drive) partitionOf(e ondisk.Entry) Partition {
	return Partition{Start: e.Start / d.block, Size: e.Size / d.block, Type: strings.ToUpper(e.Type), UUID: strings.ToUpper(e.UUID), Name: e.Name}
}

// SetEntries implements gpt.Tables.
func (d *Drive) SetEntries(_ blockdev.Writer, of inventory.Drive, entries ...ondisk.Entry) error {
	return d.step(of, func() error {
		outside := func(e ondisk.Entry) bool {
			p := d.partitionOf(e)
			return p.Size > 0 && (p.Start < d.first || p.Start+p.Size-1 > d.lastUsable())
		}
		if d.label != "gpt" || !d.primary || slices.ContainsFunc(entries, outside) {
			return ondisk.ErrInvalid
		}
		for _, e := range entries {
			d.entries[e.Number] = d.partitionOf(e)
			if e.Size == 0 {
				delete(d.entries, e.Number)
			}
		}
		d.backup = true
		return nil
	})
}

// TellKernel implements gpt.Tables, with the refusals of Linux's block/partitions/core.c.
func (d *Drive) TellKernel(of inventory.Drive, c ondisk.Change, e ondisk.Entry) error {
	return d.step(of, func() error {
		p, n := d.partitionOf(e), e.Number
		old, known := d.known[n]
		overlaps := false
		for i, k := range d.known {
			overlaps = overlaps || i != n && k.Start < p.Start+p.Size && p.Start < k.Start+k.Size
		}
		switch {
		case c != ondisk.Add && !known:
			return unix.ENXIO
		case c == ondisk.Delete && (d.exported[n] || d.held[n]), c == ondisk.Add && known, c != ondisk.Delete && overlaps:
			return unix.EBUSY
		case c == ondisk.Delete:
			delete(d.known, n)
		case c == ondisk.Add:
			d.learn(n, p)
		case old.Start != p.Start:
			return unix.EINVAL
		default:
			d.known[n] = p
		}
		return nil
	})
}

// header is the signature and the disk GUID of the primary header.
func (d *Drive) header() []byte {
	guid, _ := hex.DecodeString(strings.ReplaceAll(d.id, "-", ""))
	guid = append(guid, make([]byte, 16)...)[:16]
	for _, field := range [][]byte{guid[:4], guid[4:6], guid[6:8]} {
		slices.Reverse(field)
	}
	return slices.Concat([]byte("EFI PART"), make([]byte, 48), guid)
}
