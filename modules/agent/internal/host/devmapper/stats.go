package devmapper

import (
	"fmt"
	"os"
	"path/filepath"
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
	program  = "distort"
	maxAreas = 2048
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
	const most = 16
	list, err := h.message(name, "@stats_list "+program, most)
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

// Written reports for each area whether a write or a discard has ended there.
func (h *Host) Written(name string, r Region) (areas []bool, _ error) {
	const writes = 5
	text, err := h.message(name, fmt.Sprint("@stats_print ", r.ID), maxAreas)
	for line := range strings.Lines(text) {
		fields := strings.Fields(line)
		areas = append(areas, len(fields) <= writes || fields[writes] != "0")
	}
	return areas, err
}
