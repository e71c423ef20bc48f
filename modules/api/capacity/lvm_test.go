package capacity

import "testing"

// A volume group begins 8 MiB into its drive, and ends at least 2 MiB before the end.
func TestWhatLVMMayFillFitsTheDrive(t *testing.T) {
	for raw := int64(32 << 20); raw < 1<<47; raw += raw/37 + 512 {
		allocatable := Allocatable(raw)
		extents, usable := (raw-2<<20)/Unit*Unit-2*Unit, LVM(allocatable)
		if usable > 0 && usable+2*ThinMetadata(allocatable) > extents || usable%Unit != 0 || raw > 6<<30 && usable != allocatable {
			t.Fatalf("a drive of %d bytes has %d in extents; usable are %d, beside twice %d of metadata", raw, extents, usable, ThinMetadata(allocatable))
		}
	}
}
