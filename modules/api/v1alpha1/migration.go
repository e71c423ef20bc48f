package v1alpha1

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/tracing"
)

// FeatureMigration: the node's plugin can use a VolumeMirror that has an origin.
const FeatureMigration = "migration"

// DestinationAnnotation restricts where the new replica of a migration is placed.
//
//   - Annotation on: NVMePartition or Volume that is a replica
//   - Set by: distort-manager
//   - Value: `spec.migration.to` of the VolumeMirror, or `!` and the serial number or GUID of the drive or pool to
//     avoid
const DestinationAnnotation = "storage.distort.io/destination"

// Condition Migrating of a VolumeMirror: a replica is to be copied to another place and then erased. Only volumes
// for which that was asked have it. Written by distort-manager.
const (
	ConditionMigrating = "Migrating"
	// ReasonCopying: the new replica is being written; status.rebuild has the progress.
	ReasonCopying = "Copying"
	// ReasonMigrationWaiting (retryable): the message says for what, such as a node or other copies.
	ReasonMigrationWaiting = "Waiting"
	// ReasonNoDestination (retryable): no drive or pool can hold the new replica; the message counts the reasons.
	ReasonNoDestination = "NoDestination"
	// ReasonRestartRequired (terminal until the pods restart): no mirror can be put under the staged device, because an earlier
	// version has staged it, or because its node lacked the module dm-multipath or raid0. Load a missing module before the restart.
	ReasonRestartRequired = "RestartRequired"
	// ReasonUnreadable (terminal until the blocks are written or skipped): the source has bad blocks. See `kubectl distort skip-unreadable`.
	ReasonUnreadable = "Unreadable"
	// ReasonSettled: no replica has to move any more.
	ReasonSettled = "Settled"
)

// Migration moves one replica.
type Migration struct {
	// Replica is the name of the one that is to be replaced.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Replica string `json:"replica"`
	// To is a storage node, the serial number of a drive or the GUID of a pool. Absent means any other drive or pool.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	To string `json:"to,omitempty"`
}

// MirrorBackend is a backend that a volume has got after its creation.
type MirrorBackend struct {
	// Name is that of a volume manager of the kernel target, or spdk, or zfs.
	// +kubebuilder:validation:Enum=partition;lvm;lvm-thin;spdk;zfs
	Name string `json:"name"`
	// Thin is for spdk and zfs what the parameter thin-provision is.
	// +optional
	Thin bool `json:"thin,omitempty"`
	// Compression is that of a Volume, for zfs.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	Compression string `json:"compression,omitempty"`
	// RateLimits are those of an NVMePartition, for spdk.
	// +optional
	RateLimits RateLimits `json:"rateLimits,omitempty,omitzero"`
}

// apply returns a template like this one, for the backend.
func (b *MirrorBackend) apply(s Slice) Slice {
	if b.Name == "zfs" {
		v, pooled := s.(*Volume)
		if !pooled {
			v = &Volume{Spec: VolumeSpec{
				Type: VolumeBlock, Capacity: s.GetSize(), Transport: s.GetTransport().Protocol(), AccessMode: s.GetAccessMode(), FSType: s.GetFilesystem(),
				Provenance: ProvenanceDynamic, DeletionPolicy: DeletionDelete, Security: SecurityOf(s), Placement: PlacementOf(s), RequestFingerprint: s.GetRequestFingerprint(),
			}}
		}
		v.Spec.Thin, v.Spec.Compression = b.Thin, b.Compression
		return v
	}
	p := &NVMePartition{Spec: NVMePartitionSpec{
		TargetBackend: BackendKernel, VolumeManager: VolumeManager(b.Name), Size: s.GetSize(), Transport: s.GetTransport(), AccessMode: s.GetAccessMode(),
		AccessType: s.GetAccessType(), Filesystem: s.GetFilesystem(), Security: SecurityOf(s), Placement: PlacementOf(s), RequestFingerprint: s.GetRequestFingerprint(),
	}}
	if b.Name == string(BackendSPDK) {
		p.Spec.TargetBackend, p.Spec.VolumeManager, p.Spec.RateLimits = BackendSPDK, VolumeManagerPartition, b.RateLimits
		if b.Thin {
			p.Spec.TargetOptions = &TargetOptions{Thin: true}
		}
	}
	return p
}

// VolumeHandle is the one that the mirror's PersistentVolume has, and by which its replicas name it.
func (m *VolumeMirror) VolumeHandle() handle.Handle {
	if m.Spec.Origin != "" {
		if h, err := handle.Parse(m.Spec.Origin); err == nil && h.Name == m.Name {
			return h
		}
	}
	return HandleOf(m)
}

// AwaitsOrigin reports whether the mirror has an origin that still stands for itself.
func (m *VolumeMirror) AwaitsOrigin() bool { return m.Spec.Origin != "" && !MayHoldData(m) }

// Immovable says why a volume can neither be migrated nor get replicas; it is empty if it can.
func Immovable(s Slice) string {
	switch mode := s.GetAccessMode(); {
	case s.GetTransport() == TransportNFS:
		return "it is a dataset, and only block volumes are mirrored"
	case mode == ReadOnlyMany:
		return "many nodes may read it, and a mirror serves at most two"
	case s.IsImported():
		return "it was imported, so its data is not DISTORT's to erase"
	case PlacementOf(s).TogetherGroup != "":
		return "it must stay with its keep-together group"
	case s.GetAnnotations()[DeletionProtectionAnnotation] == "":
		return "the CSI driver has not created it"
	}
	return ""
}

// NewMirrorOver returns a mirror whose origin and only replica is this NVMePartition or Volume.
func NewMirrorOver(s Slice) *VolumeMirror {
	m := &VolumeMirror{
		ObjectMeta: metav1.ObjectMeta{Name: s.GetName(), Finalizers: []string{SliceFinalizer}, Annotations: map[string]string{DeletionProtectionAnnotation: "true"}},
		Spec:       VolumeMirrorSpec{Replicas: 1, MinCurrentReplicas: 1, Origin: HandleOf(s).String()},
	}
	if by := s.GetAnnotations()[RequestedByAnnotation]; by != "" {
		m.Annotations[RequestedByAnnotation] = by
	}
	tracing.SetParent(m, tracing.Begin, tracing.Traceparent(s))
	m.SetTemplate(s)
	if m.Spec.Volume != nil {
		v := m.Spec.Volume
		v.OwnerNode, v.PoolGUID, v.NetworkDomain, v.MovedFrom, v.SourceSnapshot, v.SourceVolume = "", "", "", "", nil, nil
	} else {
		p := m.Spec.Partition
		p.NodeName, p.ParentDeviceSerialNumber, p.ClaimRef, p.MovedFrom, p.Source = "", "", nil, "", nil
	}
	m.SetSize(cmp.Or(s.GetActualSize(), s.GetSize()))
	return m
}
