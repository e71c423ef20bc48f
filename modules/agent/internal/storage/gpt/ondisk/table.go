// Package ondisk reads and changes the GPT of a drive, and the kernel's partitions of it, without
// starting a program.
package ondisk

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/diskfs/go-diskfs/partition/gpt"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
)

// MaxEntries is the number of entries in a GPT as sfdisk makes it (UEFI 2.10, 5.3).
const MaxEntries = 128

// ErrInvalid means that the drive was read and has no table that can be used.
var ErrInvalid = errors.New("invalid partition table")

// Entry is one partition in the table. Offsets are in bytes, and GUIDs in lower case.
type Entry struct {
	Number int
	UUID   string
	Type   string
	Name   string
	Start  int64
	Size   int64
}

// Table is a GPT.
type Table struct {
	GUID string
	// First is the first usable byte, and Last the one behind the last.
	First, Last int64
	Entries     []Entry
}

// Host works on the drives of this host.
type Host struct{}

// Table reads the primary table, or the backup where that is damaged.
func (Host) Table(d inventory.Drive) (Table, error) {
	e, err := readEnds(d)
	if err != nil {
		return Table{}, err
	}
	_, t, err := decode(e, d)
	return t, err
}

// SetEntries adds or replaces the entries of these numbers, and removes those of size 0. The backup
// is written first, and each copy by one write, so a killed process leaves both whole. On a drive that was enlarged, the
// backup moves to the new end.
func (Host) SetEntries(w blockdev.Writer, d inventory.Drive, entries ...Entry) error {
	e, err := readEnds(d)
	if err != nil {
		return err
	}
	raw, _, err := decode(e, d)
	if err != nil {
		return err
	}
	if raw.RecoveredFromBackup || raw.TotalSize() > uint64(d.SizeBytes) {
		return fmt.Errorf("%w: the primary table is damaged, or the backup is not at the end of the drive", ErrInvalid)
	}
	if raw.TotalSize() < uint64(d.SizeBytes) {
		raw.Resize(uint64(d.SizeBytes))
		binary.LittleEndian.PutUint32(e.head[protectedBlocksAt:], uint32(min(d.SizeBytes/d.BlockBytes-1, math.MaxUint32)))
		if err := w.Write(0, e.head[:d.BlockBytes]); err != nil {
			return fmt.Errorf("write the protective MBR: %w", err)
		}
	}
	for _, want := range entries {
		setEntry(raw, d, want)
	}
	raw.ProtectiveMBR = false // it stays as it is
	if err := raw.Write(e, d.SizeBytes); err != nil {
		return err
	}
	if _, _, err := decode(e, d); err != nil {
		return err
	}
	copyBytes := d.BlockBytes + entriesBytes
	if err := w.Write(d.SizeBytes-copyBytes, e.tail[endBytes-copyBytes:]); err != nil {
		return fmt.Errorf("write the backup table: %w", err)
	}
	if err := w.Write(d.BlockBytes, e.head[d.BlockBytes:][:copyBytes]); err != nil {
		return fmt.Errorf("write the primary table: %w", err)
	}
	return nil
}

func setEntry(raw *gpt.Table, d inventory.Drive, want Entry) {
	p := gpt.Partition{}
	if i := slices.IndexFunc(raw.Partitions, func(p *gpt.Partition) bool { return p.Index == want.Number }); i >= 0 {
		p = *raw.Partitions[i] // with its attributes
		raw.Partitions = slices.Delete(raw.Partitions, i, i+1)
	}
	if want.Size > 0 {
		p.Index, p.GUID, p.Type, p.Name = want.Number, want.UUID, gpt.Type(want.Type), want.Name
		p.Start, p.End, p.Size = uint64(want.Start/d.BlockBytes), uint64((want.Start+want.Size)/d.BlockBytes-1), uint64(want.Size)
		raw.Partitions = append(raw.Partitions, &p)
	}
}

// protectedBlocksAt is the size of the one partition of a protective MBR (UEFI 2.10, 5.2.3).
const protectedBlocksAt = 458

const entriesBytes = MaxEntries * gpt.PartitionEntrySize

// Offsets of the fields of a header that the library trusts or does not show (UEFI 2.10, 5.3.2).
const (
	firstUsableAt = 40
	entriesAt     = 72
	entryCountAt  = 80
	entrySizeAt   = 84
)

func decode(e *ends, d inventory.Drive) (*gpt.Table, Table, error) {
	le, block := binary.LittleEndian, d.BlockBytes
	primary, backup := e.head[block:], e.tail[endBytes-block:]
	usual := func(header []byte, entries int64) bool {
		return le.Uint32(header[entryCountAt:]) == MaxEntries && le.Uint32(header[entrySizeAt:]) == gpt.PartitionEntrySize &&
			le.Uint64(header[entriesAt:]) == uint64(entries/block)
	}
	// The library would allocate whatever a header asks for, so another layout counts as damage.
	if !usual(primary, 2*block) {
		clear(primary[:block])
	}
	if !usual(backup, d.SizeBytes-block-entriesBytes) {
		clear(backup)
	}
	raw, err := gpt.Read(e, int(block), int(block))
	if err != nil {
		return nil, Table{}, fmt.Errorf("%w: must be a GPT with %d entries: %w", ErrInvalid, MaxEntries, err)
	}
	header := primary
	if raw.RecoveredFromBackup {
		header = backup
	}
	first, last, overhead := le.Uint64(header[firstUsableAt:]), raw.LastDataSector(), uint64(1+entriesBytes/block)
	if blocks := uint64(d.SizeBytes / block); first <= overhead || last < first || last >= blocks-overhead {
		return nil, Table{}, fmt.Errorf("%w: usable blocks %d to %d do not lie between the tables of a drive of %d blocks", ErrInvalid, first, last, blocks)
	}
	t := Table{GUID: strings.ToLower(raw.GUID), First: int64(first) * block, Last: int64(last+1) * block}
	for _, p := range raw.Partitions {
		if p.Start < first || p.End < p.Start || p.End > last {
			return nil, Table{}, fmt.Errorf("%w: partition %d, blocks %d to %d, leaves the usable blocks %d to %d", ErrInvalid, p.Index, p.Start, p.End, first, last)
		}
		t.Entries = append(t.Entries, Entry{
			Number: p.Index, UUID: strings.ToLower(p.GUID), Type: strings.ToLower(string(p.Type)), Name: p.Name,
			Start: int64(p.Start) * block, Size: int64(p.Size),
		})
	}
	return raw, t, nil
}
