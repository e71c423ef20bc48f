package gpt

import (
	"cmp"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/extent"
	"github.com/distort-io/distort/modules/api/capacity"
)

// gaps are the free regions between multiples of capacity.Unit, by start. What
// the kernel still knows counts as taken even when the table does not have it any
// more: somebody may have it open.
func gaps(t table, parts []inventory.Partition) []extent.Range {
	var taken []extent.Range
	for _, e := range t.entries {
		taken = append(taken, extent.Of(e.Start, e.end()))
	}
	for _, p := range parts {
		taken = append(taken, extent.Of(p.StartBytes, p.StartBytes+p.SizeBytes))
	}
	slices.SortFunc(taken, func(a, b extent.Range) int { return cmp.Compare(a.Start, b.Start) })
	var out []extent.Range
	at := t.first
	for _, next := range append(taken, extent.Of(t.last, t.last)) {
		if g := extent.Of(alignUp(at), alignDown(next.Start)); g.Size() > 0 {
			out = append(out, g)
		}
		at = max(at, next.End)
	}
	return out
}

func largest(free []extent.Range) int64 {
	var out int64
	for _, g := range free {
		out = max(out, g.Size())
	}
	return out
}

// place finds the first gap that holds size bytes, and the lowest free number.
func place(d inventory.Drive, t table, parts []inventory.Partition, size int64) (start int64, number int, err error) {
	free := gaps(t, parts)
	full := &drive.NoSpaceError{Serial: d.Serial, Wanted: size, Largest: largest(free)}
	for _, g := range free {
		full.Free += g.Size()
	}
	i := slices.IndexFunc(free, func(g extent.Range) bool { return g.Size() >= size })
	if i < 0 {
		return 0, 0, full
	}
	numbers := map[int]bool{}
	for _, e := range t.entries {
		numbers[e.Number] = true
	}
	for _, p := range parts {
		numbers[p.Number] = true
	}
	for number = 1; number <= maxEntries; number++ {
		if !numbers[number] {
			return free[i].Start, number, nil
		}
	}
	full.Reason = "all 128 entries of the table are taken"
	return 0, 0, full
}

// holdsAll reports whether volumes of these sizes, multiples of capacity.Unit, find
// space in whatever order they come and wherever each is put. A volume finds none
// only where the others took so much of every gap large enough for it that less
// is left: if they are too few, or too small together, that cannot be.
func holdsAll(free []extent.Range, sizes []int64) bool {
	var sum int64
	for _, s := range sizes {
		sum += s
	}
	for _, s := range sizes {
		count, least := 0, int64(0) // of others, and of their bytes
		for _, g := range free {
			if g.Size() >= s {
				count++
				least += g.Size() - s + capacity.Unit
			}
		}
		if len(sizes)-1 >= count && sum-s >= least {
			return false
		}
	}
	return true
}

func alignUp(n int64) int64 { return alignDown(n + capacity.Unit - 1) }

func alignDown(n int64) int64 { return n / capacity.Unit * capacity.Unit }
