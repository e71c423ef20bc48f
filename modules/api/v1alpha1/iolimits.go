package v1alpha1

import (
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// IOLimitsAnnotation tells the attached node which limits of IOPS and bandwidth to enforce.
//
//   - Annotation on: NVMeVolumeAttachment
//   - Set by: distort-csi or distort-manager
//   - Value: the volume's limits as JSON, such as `{"readIOPS":1000}`
//
// The JSON is that of IOLimits.
const IOLimitsAnnotation = "storage.distort.io/io-limits"

// MinIOPSLimit is the lowest that the kernel takes.
const MinIOPSLimit = 2

// IOLimits bound the I/O of the pods on one node, whose kernel enforces them. One that is absent bounds nothing.
type IOLimits struct {
	// ReadIOPS are reads in a second.
	// +kubebuilder:validation:Minimum=2
	// +kubebuilder:validation:Maximum=1000000000
	// +optional
	ReadIOPS int64 `json:"readIOPS,omitempty"`
	// WriteIOPS are writes in a second.
	// +kubebuilder:validation:Minimum=2
	// +kubebuilder:validation:Maximum=1000000000
	// +optional
	WriteIOPS int64 `json:"writeIOPS,omitempty"`
	// ReadMiBps are MiB read in a second.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000000
	// +optional
	ReadMiBps int64 `json:"readMiBps,omitempty"`
	// WriteMiBps are MiB written in a second.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000000
	// +optional
	WriteMiBps int64 `json:"writeMiBps,omitempty"`
}

// IOLimitsOf returns those of a volume of any kind. They stay when it gets another backend.
func IOLimitsOf(s Slice) IOLimits { return *ioLimitsIn(s) }

// SetIOLimits replaces them.
func SetIOLimits(s Slice, limits IOLimits) { *ioLimitsIn(s) = limits }

func ioLimitsIn(s Slice) *IOLimits {
	switch s := s.(type) {
	case *NVMePartition:
		return &s.Spec.IOLimits
	case *Volume:
		return &s.Spec.IOLimits
	case *VolumeMirror:
		if s.Spec.Volume != nil {
			return &s.Spec.Volume.IOLimits
		} else if s.Spec.Partition != nil {
			return &s.Spec.Partition.IOLimits
		}
	}
	return &IOLimits{}
}

// IOLimits reads IOLimitsAnnotation. It reports false for an attachment that has never had limits.
func (a *NVMeVolumeAttachment) IOLimits() (limits IOLimits, annotated bool) {
	text, annotated := a.Annotations[IOLimitsAnnotation]
	if annotated && json.Unmarshal([]byte(text), &limits) != nil {
		return IOLimits{}, true
	}
	return limits, annotated
}

// SetIOLimits writes IOLimitsAnnotation. It stays when the limits are removed, so that a plugin which starts later removes them too.
func (a *NVMeVolumeAttachment) SetIOLimits(limits IOLimits) {
	if _, annotated := a.IOLimits(); annotated || limits != (IOLimits{}) {
		text, _ := json.Marshal(limits) // it has only numbers
		metav1.SetMetaDataAnnotation(&a.ObjectMeta, IOLimitsAnnotation, string(text))
	}
}
