package devmapper

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// Region is a set of counters of dm-stats, one for each area of a mapping. It outlives new tables, but no reboot.
type Region struct {
	ID int
	// Size is how many bytes it covers, and Area how many each counter does.
	Size, Area int64
	Label      string
}

const (
	// program tells our regions from those of others.
	program = "distort"
	// tailProgram marks the tails. A tail is a region with one area, which counts the writes beyond the end of all
	// regions of one size. Version 0.2.0 fails at a region of program that does not begin at 0.
	tailProgram = "distort-tail"
	maxAreas    = 2048
	maxRegions  = 16
	// maxLine is the longest that the kernel prints for an area.
	maxLine = 320
)

func (h *Host) message(name, text string, lines uint32) (string, error) {
	const sectorBytes = 8
	got, err := h.request(unix.DM_TARGET_MSG, name, unix.DmIoctl{Data_size: lines * maxLine}, append(make([]byte, sectorBytes), text...))
	if err != nil {
		return "", fmt.Errorf("send %q to %s: %w", text, name, err)
	}
	return got.text, nil
}

// Regions lists those that AddRegion has created.
func (h *Host) Regions(name string) (all []Region, _ error) {
	list, err := h.message(name, "@stats_list "+program, maxRegions)
	for line := range strings.Lines(list) {
		var r Region
		if _, err := fmt.Sscanf(line, "%d: 0+%d %d "+program+" %s", &r.ID, &r.Size, &r.Area, &r.Label); err != nil {
			return nil, fmt.Errorf("%s has the region %q: %w", name, line, err)
		}
		r.Size, r.Area = r.Size*sectorSize, r.Area*sectorSize
		all = append(all, r)
	}
	return all, err
}

// AddRegion begins to count the requests to a mapping, in at most 2 MiB of the kernel's memory. It waits for those in flight.
func (h *Host) AddRegion(name, label string, size int64) error {
	const budget, shared, perProcessor, unit = 2 << 20, 120, 104, 1 << 20
	possible, err := os.ReadFile(filepath.Join(h.Sys, "devices", "system", "cpu", "possible"))
	if err != nil {
		return err
	}
	if err := h.ensureTail(name, size); err != nil {
		return err
	}
	var first, last int64
	_, _ = fmt.Sscanf(string(possible), "%d-%d", &first, &last) // one processor is "0"
	areas := min(maxAreas, max(1, budget/(shared+perProcessor*(last+1))))
	area := ((size-1)/unit/areas + 1) * unit
	_, err = h.message(name, fmt.Sprintf("@stats_create 0+%d %d %s %s", size/sectorSize, area/sectorSize, program, label), 1)
	return err
}

// DeleteRegion deletes one.
func (h *Host) DeleteRegion(name string, r Region) error {
	_, err := h.message(name, fmt.Sprint("@stats_delete ", r.ID), 1)
	return err
}

// Relabel replaces the label of a region.
func (h *Host) Relabel(name string, r Region, label string) error {
	_, err := h.message(name, fmt.Sprintf("@stats_set_aux %d %s", r.ID, label), 1)
	return err
}

// Writes are the writes and discards that have ended since a region was created or cleared.
type Writes struct {
	// Areas reports for each area of the region whether it was written.
	Areas []bool
	// Sectors is the size of all writes. It includes those beyond the region's end, after an expansion.
	Sectors uint64
}

// Written reads the counters of a region.
func (h *Host) Written(name string, r Region) (Writes, error) {
	tails, err := h.tails(name)
	if err != nil {
		return Writes{}, err
	}
	var writes Writes
	if id, found := tails[r.Size]; found {
		beyond, err := h.readRegion(name, id, 1)
		if err != nil {
			return Writes{}, err
		}
		writes.Sectors = beyond.Sectors
	}
	within, err := h.readRegion(name, r.ID, maxAreas)
	if err != nil {
		return Writes{}, err
	}
	writes.Areas = within.Areas
	writes.Sectors += within.Sectors
	return writes, nil
}

func (h *Host) readRegion(name string, id int, areas uint32) (Writes, error) {
	const requestsField, sectorsField = 5, 7
	text, err := h.message(name, fmt.Sprint("@stats_print ", id), areas)
	if err != nil {
		return Writes{}, err
	}
	var writes Writes
	for line := range strings.Lines(text) {
		fields := strings.Fields(line)
		sectors, err := sumFields(fields, sectorsField)
		if err != nil {
			return Writes{}, fmt.Errorf("%s has the counters %q: %w", name, line, err)
		}
		writes.Areas = append(writes.Areas, fields[requestsField] != "0")
		writes.Sectors += sectors
	}
	return writes, nil
}

// tails returns the IDs of a mapping's tails, by the offset in bytes at which each begins.
func (h *Host) tails(name string) (map[int64]int, error) {
	list, err := h.message(name, "@stats_list "+tailProgram, maxRegions)
	if err != nil {
		return nil, err
	}
	tails := map[int64]int{}
	for line := range strings.Lines(list) {
		var id int
		var start int64
		if _, err := fmt.Sscanf(line, "%d: %d+", &id, &start); err != nil {
			return nil, fmt.Errorf("%s has the region %q: %w", name, line, err)
		}
		tails[start*sectorSize] = id
	}
	return tails, nil
}

// ensureTail creates the tail for regions of this size, and deletes the tails that no region needs.
func (h *Host) ensureTail(name string, size int64) error {
	const tailSectors int64 = 1 << 51
	regions, err := h.Regions(name)
	if err != nil {
		return err
	}
	tails, err := h.tails(name)
	if err != nil {
		return err
	}
	for start, id := range tails {
		if start == size || slices.ContainsFunc(regions, func(r Region) bool { return r.Size == start }) {
			continue
		}
		if err := h.DeleteRegion(name, Region{ID: id}); err != nil {
			return err
		}
	}
	if _, exists := tails[size]; exists {
		return nil
	}
	_, err = h.message(name, fmt.Sprintf("@stats_create %d+%d %d %s", size/sectorSize, tailSectors, tailSectors, tailProgram), 1)
	return err
}
