package identity

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"
)

// purpose separates derivations, so that two identities of one volume are
// never equal and none can be guessed to be another's.
type purpose string

const (
	purposeHost            purpose = "host"
	purposeExternalID      purpose = "external-id"
	purposeNamespace       purpose = "namespace-uuid"
	purposeNGUID           purpose = "namespace-nguid"
	purposeSerial          purpose = "subsystem-serial"
	purposePartition       purpose = "partition-uuid"
	purposeFilesystem      purpose = "filesystem-uuid"
	purposeDisk            purpose = "disk-guid"
	purposeGroup           purpose = "volume-group"
	purposeDevice          purpose = "device-name"
	purposeVolumeName      purpose = "volume-name"
	purposeAttachment      purpose = "attachment-name"
	purposeSnapshot        purpose = "snapshot-id"
	purposeGroupName       purpose = "snapshot-group-name"
	purposeReplica         purpose = "replica-name"
	purposeImport          purpose = "import-name"
	purposeRecovered       purpose = "recovered-uid"
	purposeLongID          purpose = "long-id-serial"
	purposeLoop            purpose = "loop-serial"
	purposePath            purpose = "path-serial"
	purposeNamespaceSerial purpose = "namespace-serial"
	purposeSlot            purpose = "slot-serial"
	purposeDiskSerial      purpose = "disk-serial"
	purposeShared          purpose = "shared-uid"
	purposeSpare           purpose = "partition-serial"
)

// digest hashes the parts under a purpose. Parts are length-prefixed, so that
// ("a", "bc") and ("ab", "c") differ.
func digest(p purpose, parts ...string) [sha256.Size]byte {
	text := append(append(make([]byte, 0, 256), "distort.io/"...), p...)
	for _, part := range parts {
		text = strconv.AppendInt(append(text, 0), int64(len(part)), 10)
		text = append(append(text, ':'), part...)
	}
	return sha256.Sum256(text)
}

// hex32 is 128 bits of the digest as 32 lower-case hexadecimal digits.
func hex32(p purpose, parts ...string) string {
	d := digest(p, parts...)
	return hex.EncodeToString(d[:16])
}

// uuid is 122 bits of the digest as a version 8 UUID (RFC 9562 §5.8) in its
// canonical lower-case form.
func uuid(p purpose, parts ...string) string {
	d := digest(p, parts...)
	d[6] = d[6]&0x0f | 0x80
	d[8] = d[8]&0x3f | 0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", d[0:4], d[4:6], d[6:8], d[8:10], d[10:16])
}
