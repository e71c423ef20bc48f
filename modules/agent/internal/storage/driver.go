// Package storage defines what a storage driver does: it creates, expands and deletes the devices
// that hold volumes. Each backend of the api module's table has a driver in a package below this
// one, and each driver passes the suite in package storagetest.
package storage

import (
	"context"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Device is what holds a volume: a partition, a logical volume, a zvol or a dataset.
type Device struct {
	// ID identifies it on its drive or pool for its whole life.
	ID   string
	Name string
	// StoreID and StoreName identify the store of a logical volume; other devices have none.
	StoreID, StoreName string
	// Path is what gets exported: a block device, an SPDK bdev or a dataset. It may change when the
	// node restarts.
	Path      string
	SizeBytes int64
	// BlockBytes is the logical block size where it depends on the drive, else 0.
	BlockBytes int64
	// Zeroed is true if every byte is known to have read zero when it was created.
	Zeroed bool
	// Attributes are those in effect, spelled as in the volume's spec where they mean the same.
	Attributes v1alpha1.Attributes
}

// Driver manages the devices of one backend. All methods are idempotent, may be repeated after a
// crash at any point, and are safe to call concurrently for different volumes.
//
// Create, Expand and Delete may return ErrZeroing to let other work run; the next call continues.
type Driver interface {
	// Find returns the volume's device, ready for export. It never creates one: ErrLost means that
	// the drive or pool was read and does not have it. A Device that has an ID and comes with an
	// error exists, but cannot be used yet.
	Find(ctx context.Context, v v1alpha1.Slice) (Device, error)
	// Create creates the volume's device, empty or with the content of from, and returns it as Find
	// does. A device that already exists keeps its data and its size.
	Create(ctx context.Context, v v1alpha1.Slice, from *objects.Source) (Device, error)
	// Expand makes the device at least as large as the spec asks, while it is in use, and returns
	// its size in bytes.
	Expand(ctx context.Context, v v1alpha1.Slice) (int64, error)
	// Delete makes sure that the device does not exist, even if it was created and never recorded
	// in the volume's status.
	Delete(ctx context.Context, v v1alpha1.Slice) error
	// Scan checks many volumes with one read of each drive or pool.
	Scan(ctx context.Context) Lookup
}

// Lookup returns the Path of a volume's device as of one scan, or an error if the device is missing
// or has drifted from the spec. It is not safe for concurrent use.
type Lookup func(v v1alpha1.Slice) (string, error)

// Snapshotter is the part of a Driver whose backend has Snapshots.
type Snapshotter interface {
	// CreateSnapshot takes the snapshot of source, or returns the one that exists.
	CreateSnapshot(ctx context.Context, source v1alpha1.Slice, s *v1alpha1.Snapshot) (Snapshot, error)
	// FindSnapshot returns a snapshot that the object has not recorded, or ErrLost. Like
	// DeleteSnapshot it reads only the drive or pool from source.
	FindSnapshot(ctx context.Context, source v1alpha1.Slice, s *v1alpha1.Snapshot) (Snapshot, error)
	// DeleteSnapshot makes sure that the snapshot does not exist. Volumes that were restored from it
	// keep their data.
	DeleteSnapshot(ctx context.Context, source v1alpha1.Slice, s *v1alpha1.Snapshot) error
}

// SnapshotCounter is the part of a Driver whose snapshots take less than their sizes together.
type SnapshotCounter interface {
	// SnapshotBytes is the capacity that the snapshots of source take, also after source was deleted.
	SnapshotBytes(ctx context.Context, source v1alpha1.Slice) (int64, error)
}

// GroupSnapshotter is the part of a Driver whose backend has GroupSnapshots.
type GroupSnapshotter interface {
	// CreateSnapshotGroup takes the snapshot of each source at one instant, or returns those that
	// were taken so. Each is deleted by DeleteSnapshot.
	CreateSnapshotGroup(ctx context.Context, sources []v1alpha1.Slice, snapshots []*v1alpha1.Snapshot) ([]Snapshot, error)
}

// Snapshot is a snapshot that exists.
type Snapshot struct {
	ID, Name  string
	SizeBytes int64
	CreatedAt time.Time
	// Pool is empty for a snapshot on a drive.
	Pool v1alpha1.PoolGUID
}

// Labeler is the part of a Driver that changes labels.
type Labeler interface {
	// Relabel gives an existing device the label of medium.Relabel, and returns that.
	Relabel(ctx context.Context, v v1alpha1.Slice) (string, error)
}

// Modifier is the part of a Driver whose volumes have attributes that can change.
type Modifier interface {
	// Modify gives the exported device d the attributes of the volume's spec.
	Modify(ctx context.Context, v v1alpha1.Slice, d Device) error
}
