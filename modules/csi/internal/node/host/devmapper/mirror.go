package devmapper

import (
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// MirrorModule is the one that the target Mirror needs.
const MirrorModule = "dm-mirror"

// MaxLegs is how many a mirror can have.
const MaxLegs = 6

// MirrorTable is the part of a Table for the target Mirror. The kernel takes its legs for equal, and copies nothing.
// It holds a write or flush that only some legs have failed, until it gets another table.
type MirrorTable struct {
	// Legs end at the first that is zero.
	Legs [MaxLegs]blockdev.Number
	// RegionSize is in bytes, and a power of two.
	RegionSize int64
	// Tracks is only ever read. Version 0.1.0 logged writes by a mirror with a dead leg, which holds none.
	Tracks bool
}

// Used returns the legs that are not zero.
func (m MirrorTable) Used() []blockdev.Number {
	return slices.DeleteFunc(m.Legs[:], func(n blockdev.Number) bool { return n == blockdev.Number{} })
}

// Health is the worst that a leg has done to a mirror.
type Health int

// A leg that has failed in any way still gets writes, but no reads.
const (
	Healthy Health = iota
	FailedRead
	FailedWrite
)

// MirrorStatus is the state of the target Mirror.
type MirrorStatus struct {
	Health [MaxLegs]Health
	// Equal of all Regions have had no write that failed. A flush belongs to no region.
	Equal, Regions int64
	// Events counts how often a leg has failed in a new way, and how often all were declared Healthy.
	// The kernel does that when the mirror starts, and at the next write after a failed flush.
	Events int
}

func (m MirrorTable) parameters() string {
	var legs []string
	for _, leg := range m.Used() {
		legs = append(legs, leg.String()+" 0")
	}
	return fmt.Sprintf("core 2 %d nosync %d %s 1 handle_errors", m.RegionSize/sectorSize, len(legs), strings.Join(legs, " "))
}

// parseMirror reads a table such as "disk 2 7:0 2048 2 253:1 0 253:2 0 1 handle_errors",
// and a status such as "2 253:1 253:2 31/33 1 AD 3 disk 7:0 A".
func (d *Device) parseMirror(table, status string) (err error) {
	const logAt, legsAt = 2, 5
	t, s := strings.Fields(table), strings.Fields(status)
	var legs int
	if _, err := fmt.Sscan(status, &legs); err != nil || legs > MaxLegs || len(t) < legsAt+2*legs || len(s) < legs+4 || len(s[legs+3]) != legs {
		return fmt.Errorf("a mirror has the table %q and the status %q", table, status)
	}
	m, region := &d.Mirror, t[logAt]
	if t[0] == "disk" {
		region = t[logAt+1]
	}
	for i := range legs {
		if m.Legs[i], err = blockdev.ParseNumber(t[legsAt+2*i]); err != nil {
			return err
		}
		switch s[legs+3][i] {
		case 'A':
		case 'R':
			d.Health[i] = FailedRead
		default:
			d.Health[i] = FailedWrite
		}
	}
	_, err = fmt.Sscanf(region+" "+s[legs+1], "%d %d/%d", &m.RegionSize, &d.Equal, &d.Regions)
	m.RegionSize, m.Tracks = m.RegionSize*sectorSize, slices.Contains(t, "keep_log")
	return err
}
