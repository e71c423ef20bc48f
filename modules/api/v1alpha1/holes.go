package v1alpha1

// MaxHoles is how many ranges a Holes can have.
const MaxHoles = 1024

// ByteRange is a part of a volume.
type ByteRange struct {
	// Offset of its first byte.
	// +kubebuilder:validation:Minimum=0
	Offset int64 `json:"offset"`
	// Length in bytes.
	// +kubebuilder:validation:Minimum=1
	Length int64 `json:"length"`
}

// Holes are parts of a thin volume that were not allocated, and so read zero, at a moment after they were asked for.
type Holes struct {
	// Request is the holesRequest that they answer.
	// +kubebuilder:validation:MaxLength=64
	Request string `json:"request"`
	// Ranges are the largest holes, in order. There is none for a volume that is not thin.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=1024
	// +optional
	Ranges []ByteRange `json:"ranges,omitempty"`
	// Unchanged are the largest ranges that were not written since the checkpoint holesSince, in order.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=1024
	// +optional
	Unchanged []ByteRange `json:"unchanged,omitempty"`
}
