package v1alpha1

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A VolumeMirror is a Slice to the callers of the CSI driver. Agents and placement see only its replicas.
var _ Slice = (*VolumeMirror)(nil)

// Template returns an object without a name that has the spec of the replicas. It shares memory with m.
func (m *VolumeMirror) Template() Slice {
	if m.Spec.Backend != nil {
		return m.Spec.Backend.apply(m.firstTemplate())
	}
	return m.firstTemplate()
}

func (m *VolumeMirror) firstTemplate() Slice {
	switch {
	case m.Spec.Volume != nil:
		return &Volume{Spec: *m.Spec.Volume}
	case m.Spec.Partition != nil:
		return &NVMePartition{Spec: *m.Spec.Partition}
	}
	return &NVMePartition{}
}

// SetTemplate takes the spec of the replicas from an NVMePartition or a Volume.
func (m *VolumeMirror) SetTemplate(s Slice) {
	switch s := s.(type) {
	case *NVMePartition:
		m.Spec.Partition = s.Spec.DeepCopy()
	case *Volume:
		m.Spec.Volume = s.Spec.DeepCopy()
	}
}

// GetReference implements Slice.
func (m *VolumeMirror) GetReference() VolumeReference {
	return VolumeReference{Kind: KindVolumeMirror, Name: m.Name, UID: OriginalUID(m)}
}

// GetTargetNode implements Slice. It is the node of a current replica, and of an available one if there is such.
func (m *VolumeMirror) GetTargetNode() string {
	current := m.Status.In(ReplicaCurrent)
	if !m.IsCarved() || len(current) == 0 {
		return ""
	}
	return current[max(0, slices.IndexFunc(current, func(r *Replica) bool { return r.AwaySince == nil }))].Node
}

// GetTargetBackend implements Slice.
func (m *VolumeMirror) GetTargetBackend() TargetBackend { return m.Template().GetTargetBackend() }

// GetTransport implements Slice.
func (m *VolumeMirror) GetTransport() Transport { return m.Template().GetTransport() }

// GetAccessMode implements Slice.
func (m *VolumeMirror) GetAccessMode() AccessMode { return m.Template().GetAccessMode() }

// GetAccessType implements Slice.
func (m *VolumeMirror) GetAccessType() AccessType { return m.Template().GetAccessType() }

// GetFilesystem implements Slice.
func (m *VolumeMirror) GetFilesystem() FilesystemType { return m.Template().GetFilesystem() }

// GetRequestFingerprint implements Slice.
func (m *VolumeMirror) GetRequestFingerprint() string { return m.Template().GetRequestFingerprint() }

// GetSource implements Slice.
func (m *VolumeMirror) GetSource() VolumeSource { return m.firstTemplate().GetSource() }

// GetAttributes implements Slice.
func (m *VolumeMirror) GetAttributes() Attributes { return m.Template().GetAttributes() }

// SetAttributes implements Slice.
func (m *VolumeMirror) SetAttributes(a Attributes) {
	if b := m.Spec.Backend; b != nil {
		b.Compression, b.RateLimits = a.Compression, a.RateLimits
		return
	}
	t := m.firstTemplate()
	t.SetAttributes(a)
	m.SetTemplate(t)
}

// GetActualAttributes implements Slice.
func (m *VolumeMirror) GetActualAttributes() Attributes {
	return Attributes{Compression: m.Status.Compression, RateLimits: m.Status.RateLimits}
}

// GetSize implements Slice.
func (m *VolumeMirror) GetSize() int64 { return m.Template().GetSize() }

// SetSize implements Slice.
func (m *VolumeMirror) SetSize(bytes int64) {
	t := m.firstTemplate()
	t.SetSize(bytes)
	m.SetTemplate(t)
}

// GetActualSize implements Slice.
func (m *VolumeMirror) GetActualSize() int64 { return m.Status.Size }

// IsCarved implements Slice.
func (m *VolumeMirror) IsCarved() bool { return m.Status.Size > 0 }

// IsFailed implements Slice.
func (m *VolumeMirror) IsFailed() bool {
	return MayHoldData(m) && len(m.Status.In(ReplicaCurrent)) == 0
}

// IsImported implements Slice.
func (m *VolumeMirror) IsImported() bool { return false }

// IsZeroed implements Slice.
func (m *VolumeMirror) IsZeroed() bool {
	return m.GetSource() == VolumeSource{} && !Restored(m) && m.Spec.Origin == ""
}

// GetNQN implements Slice. Only replicas have one.
func (m *VolumeMirror) GetNQN() string { return "" }

// GetPortals implements Slice. Only replicas have them.
func (m *VolumeMirror) GetPortals() []Portal { return nil }

// GetConditions implements Slice.
func (m *VolumeMirror) GetConditions() []metav1.Condition { return m.Status.Conditions }

// SetConditions implements Slice.
func (m *VolumeMirror) SetConditions(c []metav1.Condition) { m.Status.Conditions = c }

// GetFilesystemStatus implements Slice.
func (m *VolumeMirror) GetFilesystemStatus() *FilesystemStatus { return m.Status.Filesystem }

// SetFilesystemStatus implements Slice.
func (m *VolumeMirror) SetFilesystemStatus(f *FilesystemStatus) { m.Status.Filesystem = f }
