package v1alpha1

import "k8s.io/apimachinery/pkg/types"

// MaxOrphans is how many orphans a status lists at most. Volumes come before snapshots.
const MaxOrphans = 256

// NoFilesystem in Orphan.Filesystem and FilesystemAnnotation says that DISTORT has formatted nothing.
const NoFilesystem = "none"

// Orphan is a volume or snapshot that DISTORT has created and that no object owns. It is never
// changed; `kubectl distort recover` gives it an object again.
type Orphan struct {
	// Name is the one on the medium: vol- or snap-, and 32 digits.
	// +kubebuilder:validation:MaxLength=40
	Name string `json:"name"`
	// ID is its UUID on the drive, or its GUID in ZFS.
	// +kubebuilder:validation:MaxLength=36
	ID string `json:"id"`
	// Backend is gpt, lvm, lvm-thin, lvol or zfs.
	// +kubebuilder:validation:MaxLength=16
	Backend string `json:"backend"`
	// Size in bytes.
	Size int64 `json:"size"`
	// Label is what it says of itself (medium.Label). Those of earlier releases have none.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	Label string `json:"label,omitempty"`
	// UID is that of its first object, if it has no label and its backend records that.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=36
	// +optional
	UID types.UID `json:"uid,omitempty"`
	// Filesystem is ext4, xfs or none, as read from a volume without a label; absent if unknown.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	Filesystem string `json:"filesystem,omitempty"`
	// Source is the name on the medium of a snapshot's volume, if that is known and exists.
	// +kubebuilder:validation:MaxLength=40
	// +optional
	Source string `json:"source,omitempty"`
	// ZFS is set for an orphan in a pool.
	// +optional
	ZFS *ZFSOrphan `json:"zfs,omitempty"`
}

// ZFSOrphan is what ZFS knows of an orphan.
type ZFSOrphan struct {
	// PoolGUID is the pool.
	PoolGUID PoolGUID `json:"poolGUID"`
	// Type is absent for a snapshot.
	// +optional
	Type VolumeType `json:"type,omitempty"`
	// VolBlockSize of a zvol in bytes.
	// +optional
	VolBlockSize int32 `json:"volBlockSize,omitempty"`
	// Thin is true if it has no reservation.
	// +optional
	Thin bool `json:"thin,omitempty"`
	// Encrypted is true if it needs the key from a Secret.
	// +optional
	Encrypted bool `json:"encrypted,omitempty"`
}
