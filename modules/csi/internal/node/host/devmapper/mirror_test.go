package devmapper

import (
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// The lines are those of dmsetup table and dmsetup status on Linux 6.12.
func TestMirrorsAreReadAsTheyAreWritten(t *testing.T) {
	dm := func(minor uint32) blockdev.Number { return blockdev.Number{Major: 253, Minor: minor} }
	for _, c := range []struct {
		table, status string
		want          MirrorTable
		state         MirrorStatus
	}{
		{
			"core 2 2048 nosync 3 253:3 0 253:4 0 253:12 0 1 handle_errors", "3 253:3 253:4 253:12 32/32 1 AAA 1 core",
			MirrorTable{Legs: [MaxLegs]blockdev.Number{dm(3), dm(4), dm(12)}, RegionSize: 1 << 20}, MirrorStatus{Equal: 32, Regions: 32},
		},
		{
			"disk 2 7:0 2048 2 253:2 0 253:0 0 2 handle_errors keep_log", "2 253:2 253:0 45/48 1 AD 3 disk 7:0 A",
			MirrorTable{Legs: [MaxLegs]blockdev.Number{dm(2), dm(0)}, RegionSize: 1 << 20, Tracks: true},
			MirrorStatus{Health: [MaxLegs]Health{1: FailedWrite}, Equal: 45, Regions: 48},
		},
	} {
		d := Device{Table: Table{Target: Mirror}}
		if err := d.parse(c.table, c.status); err != nil || d.Mirror != c.want || d.MirrorStatus != c.state || !c.want.Tracks && d.parameters() != c.table {
			t.Errorf("%s is read as %+v and written as %s: %v", c.table, d, d.parameters(), err)
		}
		if err := d.parse(c.table, c.status[:10]); err == nil {
			t.Errorf("the status %q is accepted", c.status[:10])
		}
	}
}

func TestCountersStayWithinTheirMemory(t *testing.T) {
	for _, c := range []struct{ size, processors, wantMiB int64 }{{4096, 1, 1}, {16 << 30, 1, 1}, {100 << 30, 16, 44}, {1 << 40, 64, 1697}} {
		if got := areaSize(c.size, c.processors); got != c.wantMiB<<20 {
			t.Errorf("%+v: areas of %d MiB", c, got>>20)
		}
	}
}
