package identity

// The serial numbers of block devices that have none which fits an NVMeDevice. Each
// has 20 characters: five that say what it derives from, and 60 bits of a hash.

// LongIDSerial is the serial number of a disk whose own identifier, such as a WWID,
// is too long or has characters that a serial number cannot have.
func LongIDSerial(id string) string { return "wwid-" + hex32(purposeLongID, id)[:15] }

// LoopSerial is the serial number of the loop device of a node that has this backing
// file, whatever the device's number is.
func LoopSerial(node, backingFile string) string {
	return "loop-" + hex32(purposeLoop, node, backingFile)[:15]
}

// PathSerial is the serial number of a disk without an identifier of its own, by the
// stable path that an administrator named it with.
func PathSerial(node, path string) string { return "path-" + hex32(purposePath, node, path)[:15] }
