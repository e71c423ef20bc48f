package devmapper

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// Writes says how many writes and discards have ended in each area of a device. The counters are those of
// dm-stats. They are in the kernel's memory, and outlive new tables.
type Writes struct {
	// Area is the size of each in bytes, a multiple of 1 MiB.
	Area   int64
	Counts []uint64
	// Busy are the indexes of the areas that have a request in flight, in order. That may be a read.
	Busy []int
}

// At returns the count of the area that has this offset.
func (w Writes) At(offset int64) uint64 { return w.Counts[offset/w.Area] }

// ErrNotCounted: the device has no counters, or has been expanded beyond them.
var ErrNotCounted = errors.New("its writes are not counted")

// owner tells our counters from those of other programs.
const owner = "distort"

// areaSize is the smallest with which the counters of a device take at most 4 MiB of the kernel's memory.
func areaSize(size, processors int64) int64 {
	const budget, shared, perProcessor, unit = 4 << 20, 120, 104, 1 << 20
	areas := max(1, budget/(shared+perProcessor*processors))
	return ((size-1)/unit/areas + 1) * unit
}

// possibleProcessors counts those that could be plugged in too, since the kernel allocates for them.
func (l *Linux) possibleProcessors() (int64, error) {
	text, err := os.ReadFile(filepath.Join(l.Sys, "devices", "system", "cpu", "possible"))
	if err != nil {
		return 0, err
	}
	list := strings.TrimSpace(string(text))
	last, err := strconv.ParseInt(list[strings.LastIndexAny(list, ",-")+1:], 10, 64)
	return last + 1, err
}

// counters is a region of dm-stats. Its sizes are in bytes, and zero if there is none.
type counters struct{ id, size, area int64 }

// counters reads a line such as "0: 0+65536 2048 distort -".
func (l *Linux) counters(d Device) (c counters, err error) {
	list, err := l.ask(d.Name, "@stats_list "+owner)
	if err == nil && list != "" {
		_, err = fmt.Sscanf(list, "%d: 0+%d %d", &c.id, &c.size, &c.area)
	}
	if c.size, c.area = c.size*sectorSize, c.area*sectorSize; err == nil && c.size != d.Size {
		err = fmt.Errorf("%s: %w", d.Name, ErrNotCounted)
	}
	return c, err
}

// CountWrites implements Mapper.
func (l *Linux) CountWrites(d Device) error {
	old, err := l.counters(d)
	if !errors.Is(err, ErrNotCounted) {
		return err
	}
	processors, err := l.possibleProcessors()
	if err == nil && old.size > 0 {
		err = l.message(d.Name, fmt.Sprint("@stats_delete ", old.id))
	}
	if err != nil {
		return err
	}
	return l.message(d.Name, fmt.Sprintf("@stats_create 0+%d %d %s", d.Size/sectorSize, areaSize(d.Size, processors)/sectorSize, owner))
}

// ClearWrites implements Mapper.
func (l *Linux) ClearWrites(d Device) error {
	c, err := l.counters(d)
	if err != nil {
		return err
	}
	return l.message(d.Name, fmt.Sprint("@stats_clear ", c.id))
}

// Writes implements Mapper.
func (l *Linux) Writes(d Device) (Writes, error) {
	const writesAt, inFlightAt = 5, 9
	c, err := l.counters(d)
	if err != nil {
		return Writes{}, err
	}
	text, err := l.ask(d.Name, fmt.Sprint("@stats_print ", c.id))
	if err != nil {
		return Writes{}, err
	}
	w := Writes{Area: c.area}
	for line := range strings.Lines(text) {
		if fields := strings.Fields(line); len(fields) > inFlightAt {
			if fields[inFlightAt] != "0" {
				w.Busy = append(w.Busy, len(w.Counts))
			}
			if count, err := strconv.ParseUint(fields[writesAt], 10, 64); err == nil {
				w.Counts = append(w.Counts, count)
			}
		}
	}
	if int64(len(w.Counts))*w.Area < d.Size {
		return Writes{}, fmt.Errorf("%s has %d bytes, and counters for %d areas of %d", d.Name, d.Size, len(w.Counts), w.Area)
	}
	return w, nil
}

// StableWrites has a filesystem that is mounted on a device from now on leave each page alone while it is being written.
// The filesystem keeps that when the device gets another table.
func (l *Linux) StableWrites(device blockdev.Number) error {
	return os.WriteFile(filepath.Join(l.Sys, "dev", "block", device.String(), "queue", "stable_writes"), []byte("1"), 0o600)
}
