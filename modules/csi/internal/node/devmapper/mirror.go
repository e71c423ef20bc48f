package devmapper

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/csi/internal/node/blockdev"
)

// MirrorModules are those that the target Mirror and its log need besides Modules.
var MirrorModules = []string{"dm-mirror", "loop"}

// MaxLegs is how many a mirror can have.
const MaxLegs = 4

// MirrorTable is the part of a Table for the target Mirror.
type MirrorTable struct {
	// Legs end at the first that is zero.
	Legs [MaxLegs]blockdev.Number
	// Log has a bit for each region, which is clear while the legs may differ there. The kernel copies such regions
	// from the first leg, and writes only to that leg until then. Without a log the legs count as equal.
	Log blockdev.Number
	// RegionSize is in bytes, and a power of two.
	RegionSize int64
	// KeepLog acknowledges a write that has failed on some legs, and clears its bit. Without it such a write
	// is held until the next table.
	KeepLog bool
}

// MirrorStatus is the state of the target Mirror.
type MirrorStatus struct {
	// Failed says for each leg whether it has answered with an error.
	Failed [MaxLegs]bool
	// Equal of all Regions are the same on all legs.
	Equal, Regions int64
}

func (m MirrorTable) parameters() string {
	log, features := fmt.Sprintf("core 2 %d nosync", m.RegionSize/sectorSize), "1 handle_errors"
	if m.Log != (blockdev.Number{}) {
		log = fmt.Sprintf("disk 2 %s %d", m.Log, m.RegionSize/sectorSize)
	}
	if m.KeepLog {
		features = "2 handle_errors keep_log"
	}
	var legs []string
	for _, leg := range m.Legs {
		if leg != (blockdev.Number{}) {
			legs = append(legs, leg.String()+" 0")
		}
	}
	return fmt.Sprintf("%s %d %s %s", log, len(legs), strings.Join(legs, " "), features)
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
		if m.Log, err = blockdev.ParseNumber(t[logAt]); err != nil {
			return err
		}
		region = t[logAt+1]
	}
	for i := range legs {
		if m.Legs[i], err = blockdev.ParseNumber(t[legsAt+2*i]); err != nil {
			return err
		}
		d.Failed[i] = s[legs+3][i] != 'A'
	}
	_, err = fmt.Sscanf(region+" "+s[legs+1], "%d %d/%d", &m.RegionSize, &d.Equal, &d.Regions)
	m.RegionSize, m.KeepLog = m.RegionSize*sectorSize, slices.Contains(t, "keep_log")
	return err
}

// NewLog returns the content of a mirror's log in which only the first region differs.
func NewLog(regions int64) []byte {
	const magic, version, bitsAt, blockSize = 0x4d695272, 2, 1024, 4096
	content := make([]byte, (bitsAt+regions/8)/blockSize*blockSize+2*blockSize)
	binary.LittleEndian.PutUint32(content, magic)
	binary.LittleEndian.PutUint32(content[4:], version)
	binary.LittleEndian.PutUint64(content[8:], uint64(regions))
	for i := range content[bitsAt:] {
		content[bitsAt+i] = 0xff
	}
	content[bitsAt] &^= 1
	return content
}
