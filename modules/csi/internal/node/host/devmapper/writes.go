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
	// Uncounted is how many bytes were written or discarded on the device that these counters lack. Nothing changes
	// it but a loss of counts, as when a program clears or deletes the counters. So two readings with the same value
	// prove that every write between them was counted. The value is exact while the device has no write in flight,
	// and may be too large otherwise.
	Uncounted int64
}

// At returns the count of the area that has this offset.
func (w Writes) At(offset int64) uint64 { return w.Counts[offset/w.Area] }

// ErrNotCounted: the device has no counters, has been expanded beyond them, or has its statistics switched off.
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
func (l *Linux) ClearWrites(d Device, uncountedBefore int64) (uncounted int64, _ error) {
	c, err := l.counters(d)
	if err != nil {
		return 0, err
	}
	if !totalsExcludeWritesInFlight() {
		// The total cannot be used while writes wait. So what the counters lose now is added to what they lacked before.
		text, err := l.ask(d.Name, fmt.Sprint("@stats_print_clear ", c.id))
		if err != nil {
			return 0, err
		}
		_, cleared, err := parseWrites(text, c.area)
		return uncountedBefore + cleared, err
	}
	// The total is read first. If a write ends in between, no later reading matches the result.
	total, err := l.totalWritten(d)
	if err != nil {
		return 0, err
	}
	return total, l.message(d.Name, fmt.Sprint("@stats_clear ", c.id))
}

// Writes implements Mapper.
func (l *Linux) Writes(d Device) (Writes, error) {
	c, err := l.counters(d)
	if err != nil {
		return Writes{}, err
	}
	text, err := l.ask(d.Name, fmt.Sprint("@stats_print ", c.id))
	if err != nil {
		return Writes{}, err
	}
	total, err := l.totalWritten(d)
	if err != nil {
		return Writes{}, err
	}
	w, counted, err := parseWrites(text, c.area)
	if err != nil {
		return Writes{}, fmt.Errorf("the counters of %s: %w", d.Name, err)
	}
	w.Uncounted = total - counted
	if int64(len(w.Counts))*w.Area < d.Size {
		return Writes{}, fmt.Errorf("%s has %d bytes, and counters for %d areas of %d", d.Name, d.Size, len(w.Counts), w.Area)
	}
	return w, nil
}

// parseWrites reads the answer to @stats_print, which has a line for each area. It also returns the bytes of all counted writes.
func parseWrites(text string, area int64) (w Writes, counted int64, _ error) {
	const writesAt, sectorsAt, inFlightAt = 5, 7, 9
	w.Area = area
	for line := range strings.Lines(text) {
		fields := strings.Fields(line)
		if len(fields) <= inFlightAt {
			continue
		}
		count, badCount := strconv.ParseUint(fields[writesAt], 10, 64)
		sectors, badSectors := strconv.ParseInt(fields[sectorsAt], 10, 64)
		if err := errors.Join(badCount, badSectors); err != nil {
			return Writes{}, 0, err
		}
		if fields[inFlightAt] != "0" {
			w.Busy = append(w.Busy, len(w.Counts))
		}
		w.Counts = append(w.Counts, count)
		counted += sectors * sectorSize
	}
	return w, counted, nil
}

// StableWrites has a filesystem that is mounted on a device from now on leave each page alone while it is being written.
// The filesystem keeps that when the device gets another table.
func (l *Linux) StableWrites(device blockdev.Number) error {
	return os.WriteFile(filepath.Join(l.Sys, "dev", "block", device.String(), "queue", "stable_writes"), []byte("1"), 0o600)
}
