package capacity

const (
	// lvmMargins are the start of a drive, with LVM's own metadata, and its unused end.
	lvmMargins = 4 * Unit
	// maxThinMetadata is just below what dm-thin can address.
	maxThinMetadata = 15 << 30
)

// ThinMetadata is the size in bytes of the metadata of a thin pool on a drive with this
// allocatable size. The drive holds it twice: the spare is for a repair.
func ThinMetadata(allocatable int64) int64 {
	return min(maxThinMetadata, (allocatable/400/Unit+1)*Unit)
}

// LVM is the size in bytes that logical volumes can fill of a drive with this allocatable size.
// From about 5 GiB on that is all of it, since LVM's needs fit what Allocatable leaves over.
func LVM(allocatable int64) int64 {
	lacking := max(0, lvmMargins+2*ThinMetadata(allocatable)-allocatable/99)
	return max(0, allocatable-lacking) / Unit * Unit
}
