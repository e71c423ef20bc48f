package identity

import (
	"strconv"
)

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

// NamespaceSerial is the serial number of a further namespace of the NVMe drive with this one.
func NamespaceSerial(drive string, nsid int64) string {
	return "nsid-" + hex32(purposeNamespaceSerial, drive, strconv.FormatInt(nsid, 10))[:15]
}

// SlotSerial is the serial number of a namespace of an NVMe drive that shares its own with other drives.
func SlotSerial(node, pciAddress string, nsid int64) string {
	return "slot-" + hex32(purposeSlot, node, pciAddress, strconv.FormatInt(nsid, 10))[:15]
}

// PartitionSerial is the serial number of the partition that begins at this byte of the disk with this one.
func PartitionSerial(disk string, start int64) string {
	return "part-" + hex32(purposeSpare, disk, strconv.FormatInt(start, 10))[:15]
}

// DiskSerial is the serial number of a drive that can have no other. It derives from the identifier of a layout
// whose serial number nobody remembers, or from a serial number that another drive has kept.
func DiskSerial(id string) string { return "disk-" + hex32(purposeDiskSerial, id)[:15] }
