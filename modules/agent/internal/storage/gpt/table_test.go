package gpt

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/capacity"
)

var testDrive = inventory.Drive{Serial: "S", Name: "nvme3n1", Path: "/dev/nvme3n1", SizeBytes: 1 << 30, BlockBytes: 512}

func TestCheckRefusesWhatCannotBe(t *testing.T) {
	a := entry{Number: 1, UUID: "a", Start: 4 << 20, Size: 4 << 20}
	for says, b := range map[string]entry{
		"overlap":   {Number: 2, UUID: "b", Start: 8<<20 - 512, Size: 4 << 20},
		"same UUID": {Number: 2, UUID: "a", Start: 8 << 20, Size: 4 << 20},
	} {
		if err := (table{entries: []entry{a, b}}).check(); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("check = %v, want an error with %q", err, says)
		}
	}
}

// Whatever the table and the kernel have, a place overlaps none of it, is
// aligned, and lies in the usable part; and none is refused that would fit.
func FuzzPlace(f *testing.F) {
	f.Add([]byte{3, 1, 9, 2, 40, 7}, byte(2))
	f.Add([]byte{}, byte(255))
	f.Fuzz(func(t *testing.T, spots []byte, units byte) {
		tab := table{first: 1 << 20, last: 2097119 * 512}
		var kernel []inventory.Partition
		for i := 0; i+1 < len(spots) && i < 60; i += 2 {
			start, size := int64(spots[i])*(1<<20)+(1<<20), int64(spots[i+1]%16+1)*(1<<20)
			if i%4 == 0 {
				tab.entries = append(tab.entries, entry{Number: i/2 + 1, Start: start, Size: size})
			} else {
				kernel = append(kernel, inventory.Partition{Number: i/2 + 1, StartBytes: start, SizeBytes: size})
			}
		}
		size := (int64(units) + 1) * capacity.Unit
		taken := func(start int64) bool {
			for _, e := range tab.entries {
				if e.Start < start+size && start < e.end() {
					return true
				}
			}
			for _, p := range kernel {
				if p.StartBytes < start+size && start < p.StartBytes+p.SizeBytes {
					return true
				}
			}
			return start < tab.first || start+size > tab.last
		}
		start, number, err := place(testDrive, tab, kernel, size)
		if err == nil {
			if taken(start) || start%capacity.Unit != 0 {
				t.Errorf("place at %d for %d bytes is taken or not aligned", start, size)
			}
			for _, e := range tab.entries {
				if e.Number == number {
					t.Errorf("number %d is taken", number)
				}
			}
			return
		}
		for at := int64(0); at < testDrive.SizeBytes; at += capacity.Unit {
			if !taken(at) {
				t.Fatalf("%v, but %d is free", err, at)
			}
		}
	})
}

func TestPlaceTellsWhatIsLeft(t *testing.T) {
	tab := table{first: 1 << 20, last: 2097119 * 512, entries: []entry{
		{Number: 1, Start: 4 << 20, Size: 500 << 20}, {Number: 2, Start: 520 << 20, Size: 400 << 20},
	}}
	_, _, err := place(testDrive, tab, nil, 200<<20)
	var got *drive.NoSpaceError
	if !errors.As(err, &got) {
		t.Fatal(err)
	}
	want := &drive.NoSpaceError{Serial: "S", Wanted: 200 << 20, Largest: 100 << 20, Free: 116 << 20}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("error (-want +got):\n%s", diff)
	}
}

func TestPlaceStopsAtTheEndOfTheTable(t *testing.T) {
	tab := table{first: 1 << 20, last: 2097119 * 512}
	for n := 1; n <= maxEntries; n++ {
		tab.entries = append(tab.entries, entry{Number: n, Start: int64(n) * capacity.Unit, Size: capacity.Unit})
	}
	if _, _, err := place(testDrive, tab, nil, capacity.Unit); !errors.Is(err, storage.ErrNoSpace) || !strings.Contains(err.Error(), "128") {
		t.Errorf("place = %v", err)
	}
	// A hole in the numbers is used.
	tab.entries = append(tab.entries[:40], tab.entries[41:]...)
	_, number, err := place(testDrive, tab, nil, capacity.Unit)
	if diff := cmp.Diff(41, number); diff != "" || !cmp.Equal(err, nil, cmpopts.EquateErrors()) {
		t.Errorf("number = %d, %v; want 41", number, err)
	}
}
