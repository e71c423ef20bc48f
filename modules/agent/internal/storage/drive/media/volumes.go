package media

import (
	"cmp"
	"encoding/binary"
	"fmt"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/api/capacity"
)

// What tenants write must not change the verdict on a drive. blkid and wipefs look for some
// signatures of a whole drive at places that belong to a partition: a second LUKS header at
// 4 MiB, labels of md and ZFS near the end. So on a drive with DISTORT's table, signatures
// count only where no volume can be.

// headBytes holds the header of a GPT on a drive with blocks of any size.
const headBytes = 8192

// gptBackupBytes are the entries of the backup table, which its header follows.
const gptBackupBytes = 128 * 128

// amongVolumes reports whether a volume can cover the offset.
func amongVolumes(d inventory.Drive, offset int64) bool {
	usable := d.SizeBytes - gptBackupBytes - cmp.Or(d.BlockBytes, inventory.SectorBytes)
	return offset >= capacity.Unit && offset < usable/capacity.Unit*capacity.Unit
}

// tableGUID reads the disk GUID in the primary header of a GPT (UEFI 2.10, 5.3.2). blkid
// prints nothing at all, not even the table, when it finds signatures that exclude each other.
func tableGUID(head []byte, d inventory.Drive) (string, bool) {
	const guidAt, guidBytes = 56, 16
	block := cmp.Or(d.BlockBytes, inventory.SectorBytes)
	if int64(len(head)) < block+guidAt+guidBytes || string(head[block:block+8]) != "EFI PART" {
		return "", false
	}
	g, le := head[block+guidAt:][:guidBytes], binary.LittleEndian
	return fmt.Sprintf("%08x-%04x-%04x-%x-%x", le.Uint32(g), le.Uint16(g[4:]), le.Uint16(g[6:]), g[8:10], g[10:]), true
}

// tableEnd is the size of the drive that the primary header was written for, or 0.
func tableEnd(head []byte, d inventory.Drive) int64 {
	const backupAt = 32
	if _, found := tableGUID(head, d); !found {
		return 0
	}
	if backup := int64(binary.LittleEndian.Uint64(head[d.BlockBytes+backupAt:])); backup > 0 {
		return (backup + 1) * d.BlockBytes
	}
	return 0
}
