package drive

import (
	"cmp"
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Partition returns the object of a volume that the registry has given to a Driver.
func Partition(v v1alpha1.Slice) *v1alpha1.NVMePartition { return v.(*v1alpha1.NVMePartition) }

// Serial is the serial number of the volume's drive.
func Serial(v v1alpha1.Slice) string { return Partition(v).Spec.ParentDeviceSerialNumber }

// RecordedID is the ID of the partition's device in its status, or empty.
func RecordedID(p *v1alpha1.NVMePartition) string {
	if b := p.Status.Backend; b != nil {
		return cmp.Or(b.PartitionUUID, b.LvolUUID)
	}
	return ""
}

// ID identifies the partition's device on its drive. In a partition table it derives from the
// object's UID, so that a crash before it is recorded leaves no orphan. A logical volume gets its ID
// when it is created; until that is recorded, the ID is empty and the volume is found by its name.
func ID(p *v1alpha1.NVMePartition) string {
	if id := RecordedID(p); id != "" || !backend.Of(p).PartitionTable {
		return id
	}
	if _, id := medium.Recovered(p); id != "" {
		return id
	}
	return identity.PartitionUUID(string(v1alpha1.OriginalUID(p)))
}

// SpecOf is the volume that the partition asks for.
func SpecOf(p *v1alpha1.NVMePartition) Spec {
	return Spec{UUID: ID(p), Name: medium.Name(p), SizeBytes: p.Spec.Size, Label: medium.LabelOf(p).String()}
}

// Pending lists the volumes that are placed on a drive and not created yet. Expansions and
// snapshots leave space for them. It is called while the drive is locked.
type Pending func(context.Context) ([]Spec, error)

// PendingBeside is Pending for the other partitions on the drive of p.
func PendingBeside(cache client.Reader, p *v1alpha1.NVMePartition) Pending {
	return func(ctx context.Context) ([]Spec, error) {
		all, err := objects.OnDrive(ctx, cache, p.Spec.ParentDeviceSerialNumber)
		var out []Spec
		for i := range all {
			if o := &all[i]; o.UID != p.UID && !v1alpha1.Deleting(o) && RecordedID(o) == "" {
				out = append(out, SpecOf(o))
			}
		}
		return out, err
	}
}

// Identity is what the status of a partition records of its device.
func Identity(d storage.Device) *v1alpha1.BackendIdentity {
	if d.StoreID == "" {
		return &v1alpha1.BackendIdentity{PartitionUUID: d.ID}
	}
	return &v1alpha1.BackendIdentity{LvstoreName: d.StoreName, LvstoreUUID: d.StoreID, LvolName: d.Name, LvolUUID: d.ID}
}
