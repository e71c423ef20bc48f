package identity

import (
	"regexp"
	"strings"
)

const (
	externalIDPrefix = "vol-"
	volumeNQNPrefix  = "nqn.2026-02.io.distort:volume-"
	// NSID is the namespace ID of every exported volume: one subsystem holds
	// one namespace.
	NSID uint32 = 1
)

var externalIDPattern = regexp.MustCompile(`^vol-[0-9a-f]{32}$`)

// ExternalID is the name of a volume outside Kubernetes: on partition tables,
// logical volumes and in its NQN. It depends on the object's UID alone, so that
// a recreated object of the same name is another volume.
func ExternalID(uid string) string { return externalIDPrefix + hex32(purposeExternalID, uid) }

// SnapshotID is the name of a snapshot outside Kubernetes, by its object's UID.
func SnapshotID(uid string) string { return "snap-" + hex32(purposeSnapshot, uid) }

// CopyID is the name of the snapshot that a volume is cloned from which is a copy of
// another volume, by the UID of the copy's object.
func CopyID(uid string) string { return "copy-" + hex32(purposeSnapshot, uid) }

// RecoveredUID stands for the lost UID of the volume or snapshot with this name on the medium.
func RecoveredUID(name string) string { return uuid(purposeRecovered, name) }

// IsSnapshotID reports whether s has the form that SnapshotID returns.
func IsSnapshotID(s string) bool {
	digits, ok := strings.CutPrefix(s, "snap-")
	return ok && IsExternalID(externalIDPrefix+digits)
}

// IsExternalID reports whether s has the form that ExternalID returns.
func IsExternalID(s string) bool { return externalIDPattern.MatchString(s) }

// VolumeNQN is the NQN of the subsystem that exports the volume with this
// external ID.
func VolumeNQN(externalID string) string { return volumeNQNPrefix + externalID }

// ExternalIDOfNQN is the inverse of VolumeNQN; false for an NQN that is not a
// volume of DISTORT.
func ExternalIDOfNQN(nqn string) (string, bool) {
	if len(nqn) <= len(volumeNQNPrefix) || nqn[:len(volumeNQNPrefix)] != volumeNQNPrefix {
		return "", false
	}
	id := nqn[len(volumeNQNPrefix):]
	return id, IsExternalID(id)
}

// AttachmentNQN is the NQN of a subsystem that exports a volume to one host only: the
// volume's NQN, a colon, and the digits of the host's NQN.
func AttachmentNQN(volumeNQN, hostNQN string) string {
	return volumeNQN + ":" + strings.TrimPrefix(hostNQN, hostNQNPrefix)
}

// VolumeNQNOf is the NQN of the volume that a subsystem exports, for a VolumeNQN and for an
// AttachmentNQN; false for any other.
func VolumeNQNOf(subsystemNQN string) (string, bool) {
	rest, ours := strings.CutPrefix(subsystemNQN, volumeNQNPrefix)
	id, host, ofAttachment := strings.Cut(rest, ":")
	if !ours || !IsExternalID(id) || ofAttachment && !IsHostNQN(hostNQNPrefix+host) {
		return "", false
	}
	return VolumeNQN(id), true
}

// NamespaceUUID is the UUID of the volume's NVMe namespace.
func NamespaceUUID(uid string) string { return uuid(purposeNamespace, uid) }

// NamespaceNGUID is the NGUID of the volume's NVMe namespace, in the form of a
// UUID, as nvmet reads and shows it.
func NamespaceNGUID(uid string) string { return uuid(purposeNGUID, uid) }

// SubsystemSerial is the serial number of the volume's subsystem: 20 bytes, all
// that the Identify Controller data structure holds.
func SubsystemSerial(uid string) string { return hex32(purposeSerial, uid)[:20] }

// PartitionUUID is the unique GUID of the volume's GPT partition.
func PartitionUUID(uid string) string { return uuid(purposePartition, uid) }

// FilesystemUUID is the UUID that the volume's filesystem is made with. It is
// known before mkfs runs, so that a filesystem is recognised as this volume's
// whatever was lost in a crash.
func FilesystemUUID(uid string) string { return uuid(purposeFilesystem, uid) }

// DiskGUID is the GUID of the partition table that DISTORT writes to the drive
// with this serial number: a table with another GUID is somebody else's.
func DiskGUID(serial string) string { return uuid(purposeDisk, serial) }

// VolumeGroupPrefix starts the names of DISTORT's LVM volume groups.
const VolumeGroupPrefix = "distort_"

// VolumeGroup is the name of the volume group on the drive with this serial number.
func VolumeGroup(serial string) string { return VolumeGroupPrefix + hex32(purposeGroup, serial)[:16] }

// PhysicalVolumeUUID is the UUID, without dashes, that DISTORT gives the drive with this serial
// number as a physical volume of LVM: one with another UUID is somebody else's.
func PhysicalVolumeUUID(serial string) string { return hex32(purposeGroup, serial) }

// ExportRoot is the directory of a storage node in which datasets are mounted.
const ExportRoot = "/var/lib/distort/nfs"

// ExportPath is where the dataset of a volume is mounted on its storage node, and what
// clients ask for.
func ExportPath(uid string) string { return ExportRoot + "/" + ExternalID(uid) }
