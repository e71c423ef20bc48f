package identity

// SharedUID takes the place of a volume's UID in the attachments and mounts of its NFS clients. A node may
// run the volume's server and be a client too, and nothing of the one may be taken for the other's.
func SharedUID(volumeUID string) string { return uuid(purposeShared, volumeUID) }

// NFSServerName is the name of the StatefulSet, Service, claim and PersistentVolume that serve a shared volume. The server's
// host name follows from it, and clients drop their locks when that changes.
func NFSServerName(volumeName, volumeUID string) string {
	const digits = 6 // a StatefulSet's name has at most 52 characters
	return "nfs-" + readable(volumeName, maxVolumeName) + "-" + hex32(purposeShared, volumeUID)[:digits]
}
