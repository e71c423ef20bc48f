package v1alpha1

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// Slice is an object that holds the data of a volume: an NVMePartition, a Volume, or a
// VolumeMirror over several of those. It is what placement, exports, attachments and callers need to know.
//
// +kubebuilder:object:generate=false
type Slice interface {
	metav1.Object
	runtime.Object

	// GetReference names the volume, by its OriginalUID.
	GetReference() VolumeReference
	// GetTargetNode is the storage node, empty before the volume is placed.
	GetTargetNode() string
	// GetTargetBackend is what exports the volume.
	GetTargetBackend() TargetBackend
	// GetTransport is the transport of the export.
	GetTransport() Transport
	// GetAccessMode is who may use the volume at once.
	GetAccessMode() AccessMode
	// GetAccessType is how a pod sees the volume.
	GetAccessType() AccessType
	// GetFilesystem is the filesystem on the volume, empty for a raw one.
	GetFilesystem() FilesystemType
	// GetRequestFingerprint distinguishes a retry of the request from another one.
	GetRequestFingerprint() string
	// GetSource is what the volume is made of; both are nil for one that began empty.
	GetSource() VolumeSource
	// GetAttributes are those that are wanted.
	GetAttributes() Attributes
	// SetAttributes replaces those of them that the kind has.
	SetAttributes(Attributes)
	// GetActualAttributes are those that were last read back.
	GetActualAttributes() Attributes
	// GetSize is the wanted size in bytes.
	GetSize() int64
	// SetSize replaces it.
	SetSize(bytes int64)
	// GetActualSize is the size in bytes that was last read back, 0 before the volume
	// was created.
	GetActualSize() int64
	// IsCarved reports whether the backing volume was ever created.
	IsCarved() bool
	// IsFailed reports whether an administrator must act on the volume.
	IsFailed() bool
	// IsImported reports whether the data was there before the object.
	IsImported() bool
	// IsZeroed reports whether what was never written reads as zeros.
	IsZeroed() bool
	// GetNQN is the subsystem of the export, empty before there is one.
	GetNQN() string
	// GetPortals are the addresses that the export was last seen on.
	GetPortals() []Portal
	// GetConditions are the object's conditions.
	GetConditions() []metav1.Condition
	// SetConditions replaces them.
	SetConditions([]metav1.Condition)
	// GetFilesystemStatus is the format record, nil when there is none.
	GetFilesystemStatus() *FilesystemStatus
	// SetFilesystemStatus replaces the format record.
	SetFilesystemStatus(*FilesystemStatus)
}

// Attributes are what can change of a volume besides its size, as by a
// VolumeAttributesClass.
//
// +kubebuilder:object:generate=false
type Attributes struct {
	// Compression is that of a Volume.
	Compression string
	// RateLimits are those of a logical volume's NVMePartition.
	RateLimits RateLimits
}

var (
	_ Slice = (*NVMePartition)(nil)
	_ Slice = (*Volume)(nil)
)

// GetReference implements Slice.
func (p *NVMePartition) GetReference() VolumeReference {
	return VolumeReference{Kind: KindNVMePartition, Namespace: p.Namespace, Name: p.Name, UID: OriginalUID(p)}
}

// GetTargetNode implements Slice.
func (p *NVMePartition) GetTargetNode() string { return p.Spec.NodeName }

// GetTargetBackend implements Slice.
func (p *NVMePartition) GetTargetBackend() TargetBackend { return p.Spec.TargetBackend }

// GetTransport implements Slice.
func (p *NVMePartition) GetTransport() Transport { return p.Spec.Transport }

// GetAccessMode implements Slice.
func (p *NVMePartition) GetAccessMode() AccessMode { return p.Spec.AccessMode }

// GetAccessType implements Slice.
func (p *NVMePartition) GetAccessType() AccessType { return p.Spec.AccessType }

// GetFilesystem implements Slice.
func (p *NVMePartition) GetFilesystem() FilesystemType { return p.Spec.Filesystem }

// GetRequestFingerprint implements Slice.
func (p *NVMePartition) GetRequestFingerprint() string { return p.Spec.RequestFingerprint }

// GetSource implements Slice.
func (p *NVMePartition) GetSource() VolumeSource {
	if p.Spec.Source == nil {
		return VolumeSource{}
	}
	return *p.Spec.Source
}

// GetAttributes implements Slice.
func (p *NVMePartition) GetAttributes() Attributes { return Attributes{RateLimits: p.Spec.RateLimits} }

// SetAttributes implements Slice.
func (p *NVMePartition) SetAttributes(a Attributes) { p.Spec.RateLimits = a.RateLimits }

// GetActualAttributes implements Slice.
func (p *NVMePartition) GetActualAttributes() Attributes {
	return Attributes{RateLimits: p.Status.RateLimits}
}

// GetSize implements Slice.
func (p *NVMePartition) GetSize() int64 { return p.Spec.Size }

// SetSize implements Slice.
func (p *NVMePartition) SetSize(bytes int64) { p.Spec.Size = bytes }

// GetActualSize implements Slice.
func (p *NVMePartition) GetActualSize() int64 { return p.Status.AllocatedCapacity }

// IsCarved implements Slice.
func (p *NVMePartition) IsCarved() bool {
	return p.Status.Backend != nil || p.Status.AllocatedCapacity > 0
}

// IsFailed implements Slice.
func (p *NVMePartition) IsFailed() bool { return p.Status.State == PartitionFailed }

// IsImported implements Slice.
func (p *NVMePartition) IsImported() bool { return false }

// IsZeroed implements Slice.
func (p *NVMePartition) IsZeroed() bool { return p.Status.Zeroed }

// GetNQN implements Slice.
func (p *NVMePartition) GetNQN() string { return p.Status.NQN }

// GetPortals implements Slice.
func (p *NVMePartition) GetPortals() []Portal { return p.Status.Portals }

// GetConditions implements Slice.
func (p *NVMePartition) GetConditions() []metav1.Condition { return p.Status.Conditions }

// SetConditions implements Slice.
func (p *NVMePartition) SetConditions(c []metav1.Condition) { p.Status.Conditions = c }

// GetFilesystemStatus implements Slice.
func (p *NVMePartition) GetFilesystemStatus() *FilesystemStatus { return p.Status.Filesystem }

// SetFilesystemStatus implements Slice.
func (p *NVMePartition) SetFilesystemStatus(f *FilesystemStatus) { p.Status.Filesystem = f }

// GetReference implements Slice.
func (v *Volume) GetReference() VolumeReference {
	return VolumeReference{Kind: KindVolume, Name: v.Name, UID: OriginalUID(v)}
}

// GetTargetNode implements Slice.
func (v *Volume) GetTargetNode() string { return v.Spec.OwnerNode }

// GetTargetBackend implements Slice: zvols are exported by nvmet, datasets by nfsd.
func (v *Volume) GetTargetBackend() TargetBackend {
	if v.Spec.Type == VolumeFilesystem {
		return BackendNFS
	}
	return BackendKernel
}

// GetTransport implements Slice.
func (v *Volume) GetTransport() Transport {
	return Transport(strings.TrimPrefix(string(v.Spec.Transport), "nvme-"))
}

// GetAccessMode implements Slice. A volume that does not say has one writer.
func (v *Volume) GetAccessMode() AccessMode {
	if v.Spec.AccessMode == "" {
		return ReadWriteOnce
	}
	return v.Spec.AccessMode
}

// GetAccessType implements Slice.
func (v *Volume) GetAccessType() AccessType {
	if v.Spec.Type == VolumeBlock && v.Spec.FSType == "" {
		return AccessBlock
	}
	return AccessMount
}

// GetFilesystem implements Slice.
func (v *Volume) GetFilesystem() FilesystemType { return v.Spec.FSType }

// GetRequestFingerprint implements Slice.
func (v *Volume) GetRequestFingerprint() string { return v.Spec.RequestFingerprint }

// GetSource implements Slice.
func (v *Volume) GetSource() VolumeSource {
	return VolumeSource{Snapshot: v.Spec.SourceSnapshot, Volume: v.Spec.SourceVolume}
}

// GetAttributes implements Slice.
func (v *Volume) GetAttributes() Attributes { return Attributes{Compression: v.Spec.Compression} }

// SetAttributes implements Slice.
func (v *Volume) SetAttributes(a Attributes) { v.Spec.Compression = a.Compression }

// GetActualAttributes implements Slice.
func (v *Volume) GetActualAttributes() Attributes {
	return Attributes{Compression: v.Status.Compression}
}

// GetSize implements Slice.
func (v *Volume) GetSize() int64 { return v.Spec.Capacity }

// SetSize implements Slice.
func (v *Volume) SetSize(bytes int64) { v.Spec.Capacity = bytes }

// GetActualSize implements Slice.
func (v *Volume) GetActualSize() int64 { return v.Status.ActualCapacity }

// IsCarved implements Slice.
func (v *Volume) IsCarved() bool { return v.Status.DatasetGUID != "" || v.Status.ActualCapacity > 0 }

// IsFailed implements Slice.
func (v *Volume) IsFailed() bool { return v.Status.State == VolumeError }

// IsImported implements Slice.
func (v *Volume) IsImported() bool { return v.Spec.Provenance == ProvenanceImported }

// IsZeroed implements Slice: a new zvol has no blocks, and a clone has those of its
// source.
func (v *Volume) IsZeroed() bool { return v.GetSource() == VolumeSource{} && !v.IsImported() }

// GetNQN implements Slice.
func (v *Volume) GetNQN() string { return v.Status.TargetNQN }

// GetPortals implements Slice.
func (v *Volume) GetPortals() []Portal { return v.Status.Portals }

// GetConditions implements Slice.
func (v *Volume) GetConditions() []metav1.Condition { return v.Status.Conditions }

// SetConditions implements Slice.
func (v *Volume) SetConditions(c []metav1.Condition) { v.Status.Conditions = c }

// GetFilesystemStatus implements Slice.
func (v *Volume) GetFilesystemStatus() *FilesystemStatus { return v.Status.Filesystem }

// SetFilesystemStatus implements Slice.
func (v *Volume) SetFilesystemStatus(f *FilesystemStatus) { v.Status.Filesystem = f }

// NewSlice returns an empty object of the kind, nil for a kind that is not known.
func NewSlice(kind VolumeKind) Slice {
	switch kind {
	case KindNVMePartition:
		return &NVMePartition{}
	case KindVolume:
		return &Volume{}
	case KindVolumeMirror:
		return &VolumeMirror{}
	}
	return nil
}

// PlacementOf returns the placement rules of a volume of any kind.
func PlacementOf(s Slice) PlacementRules {
	switch v := s.(type) {
	case *Volume:
		return v.Spec.Placement
	case *VolumeMirror:
		return PlacementOf(v.Template())
	}
	return s.(*NVMePartition).Spec.Placement
}

// AttachesSideBySide reports whether every node has an attachment of its own from the
// start. Readers of a filesystem on a block device have not: the first one replays the
// journal alone.
func AttachesSideBySide(s Slice) bool {
	mode := s.GetAccessMode()
	return mode == ReadWriteMany || mode == ReadOnlyMany && (s.GetTransport() == TransportNFS || s.GetAccessType() == AccessBlock)
}
