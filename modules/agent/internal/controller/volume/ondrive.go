package volume

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/host/lock"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// onDrive is the kind NVMePartition.
type onDrive struct {
	*Reconciler
	devices reconcileutil.Writer[*v1alpha1.NVMeDevice]
	// locks serialize the changes of each drive's activeBackend.
	locks *lock.Locks
}

func (*onDrive) validate(v v1alpha1.Slice) error {
	if b := backend.Of(v); !b.Snapshots && drive.Partition(v).Spec.Source != nil {
		return fmt.Errorf("spec.source: restoring or cloning a %s is %w", b.Noun, storage.ErrUnsupported)
	}
	return nil
}

func (*onDrive) provisionRules() []reconcileutil.Rule {
	return []reconcileutil.Rule{
		{Is: storage.ErrUnsupported, Reason: v1alpha1.ReasonBackendUnsupported, Retry: reconcileutil.Terminal},
		{Is: storage.ErrMissing, Condition: v1alpha1.ConditionClaimAuthorized, Reason: v1alpha1.ReasonDeviceMissing, Retry: reconcileutil.Poll},
		{Is: storage.ErrUnavailable, Condition: v1alpha1.ConditionClaimAuthorized, Reason: v1alpha1.ReasonDeviceMissing, Retry: reconcileutil.Poll},
		{Is: storage.ErrConflict, Retry: reconcileutil.Terminal},
		{Is: storage.ErrInvalid, Retry: reconcileutil.Terminal},
		{Is: storage.ErrNoSpace, Reason: v1alpha1.ReasonNoSpace, Retry: reconcileutil.Terminal},
		{Is: storage.ErrForeign, Reason: v1alpha1.ReasonDriveRefused, Retry: reconcileutil.Terminal},
		{Is: storage.ErrDamaged, Reason: v1alpha1.ReasonDriveRefused, Retry: reconcileutil.Terminal},
		{Is: storage.ErrBusy, Reason: v1alpha1.ReasonDriveRefused, Retry: reconcileutil.Terminal},
	}
}

func (*onDrive) expandRules() []reconcileutil.Rule {
	// The deletion of another partition on the drive triggers a new attempt.
	return []reconcileutil.Rule{{Is: storage.ErrNoSpace, Reason: v1alpha1.ReasonGrowthNoSpace, Retry: reconcileutil.Terminal}}
}

// authorize checks that the drive's claim is the one that placement chose, because a claim is the
// only permission to change a drive. A restored volume takes any claim, since a restored claim has a
// new UID. Then it assigns the drive to the volume's backend.
func (k *onDrive) authorize(ctx context.Context, s *scope) *reconcileutil.Failure {
	refuse := func(reason string, retry reconcileutil.RetryPolicy, err error) *reconcileutil.Failure {
		return &reconcileutil.Failure{Condition: v1alpha1.ConditionClaimAuthorized, Reason: reason, Retry: retry, Err: err}
	}
	spec := drive.Partition(s.volume).Spec
	d, err := k.device(ctx, spec.ParentDeviceSerialNumber)
	switch want := spec.ClaimRef; {
	case apierrors.IsNotFound(err):
		name := identity.DeviceName(k.NodeName, spec.ParentDeviceSerialNumber)
		return refuse(v1alpha1.ReasonDeviceMissing, reconcileutil.OnEvent, fmt.Errorf("this node has no NVMeDevice %s (serial %q)", name, spec.ParentDeviceSerialNumber))
	case err != nil:
		return refuse(v1alpha1.ReasonDeviceMissing, reconcileutil.Backoff, err)
	case want == nil:
		return refuse(v1alpha1.ReasonClaimMismatch, reconcileutil.Terminal, errors.New("spec names no claim"))
	case d.Status.ClaimRef == nil:
		return refuse(v1alpha1.ReasonClaimMismatch, reconcileutil.OnEvent, fmt.Errorf("drive %s is not claimed; placement chose claim %s", d.Name, claimText(want)))
	case *d.Status.ClaimRef != *want && !v1alpha1.Restored(s.volume):
		return refuse(v1alpha1.ReasonClaimMismatch, reconcileutil.Terminal,
			fmt.Errorf("drive %s belongs to claim %s; placement chose claim %s", d.Name, claimText(d.Status.ClaimRef), claimText(want)))
	case backend.Of(s.volume).NeedsPCIe && d.Spec.BlockDevicePath != "":
		// Only a manager that is older than named block devices places it there.
		return provisionFailure(s, storage.Mark(storage.ErrUnsupported,
			fmt.Errorf("spec.targetBackend %q: needs a PCIe NVMe drive, and drive %s is the block device %s", spec.TargetBackend, d.Name, d.Spec.BlockDevicePath)))
	}
	s.claim = d.Status.ClaimRef
	return provisionFailure(s, k.locks.Do(ctx, spec.ParentDeviceSerialNumber, func(ctx context.Context) error { return k.assignDrive(ctx, s) }))
}

func claimText(ref *v1alpha1.ObjectReference) string {
	return fmt.Sprintf("%s/%s (%s)", ref.Namespace, ref.Name, ref.UID)
}

func (*onDrive) expanded(context.Context) error { return nil }

func (*onDrive) keepsData(v1alpha1.Slice) bool { return false }

var partitionStates = map[progress]v1alpha1.PartitionState{
	pending: v1alpha1.PartitionPending, created: v1alpha1.PartitionCreating, exported: v1alpha1.PartitionExported, failed: v1alpha1.PartitionFailed,
}

func (*onDrive) record(s *scope, v v1alpha1.Slice) {
	p, d := drive.Partition(v), s.device
	st, uid := &p.Status, string(v1alpha1.OriginalUID(p))
	st.SnapshotCapacity = ptr.Deref(s.snapshotBytes, st.SnapshotCapacity)
	if v1alpha1.Deleting(p) {
		return
	}
	st.State = partitionStates[s.progress()]
	st.ExternalID = identity.ExternalID(uid)
	st.VolumeHandle = v1alpha1.HandleOf(p).String()
	if d.ID != "" {
		st.SizeText = capacity.Text(d.SizeBytes)
		st.AllocatedCapacity, st.LogicalBlockSize, st.Zeroed = d.SizeBytes, d.BlockBytes, st.Zeroed || d.Zeroed
		st.Backend = drive.Identity(d)
		if d.Attributes == p.GetAttributes() {
			st.RateLimits = p.Spec.RateLimits
		}
	}
	if s.exported != nil {
		st.NQN, st.Portals = identity.VolumeNQN(st.ExternalID), s.exported.Portals
		st.NamespaceUUID, st.NamespaceNGUID = identity.NamespaceUUID(uid), identity.NamespaceNGUID(uid)
	}
}

// release frees the drive and removes the finalizer under the drive's lock: of two partitions that
// are deleted at once, the second one then finds that it is the last.
func (k *onDrive) release(ctx context.Context, v v1alpha1.Slice) error {
	return k.locks.Do(ctx, drive.Serial(v), func(ctx context.Context) error {
		if err := k.unassignDrive(ctx, v); err != nil {
			return err
		}
		return k.writer.RemoveFinalizer(ctx, k.Client, v, v1alpha1.SliceFinalizer)
	})
}
