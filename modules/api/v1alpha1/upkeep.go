package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// TrimRequestAnnotation asks the attached node to discard the free space of the filesystem, once for each new value.
// The node stops when the annotation is removed.
//
//   - Annotation on: NVMeVolumeAttachment
//   - Set by: distort-manager
//   - Value: `scheduled-` and a time in RFC 3339
const TrimRequestAnnotation = "storage.distort.io/trim-request"

// Trim answers TrimRequestAnnotation.
type Trim struct {
	// Request is the one that it answers.
	// +kubebuilder:validation:MaxLength=64
	Request string `json:"request"`
	// Error is absent if the filesystem was trimmed.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Error string `json:"error,omitempty"`
}

// Condition Verified of a VolumeMirror: the last comparison found its replicas equal. It is absent before the
// first one, and during a repair. Written by distort-manager.
const (
	ConditionVerified = "Verified"
	// ReasonReplicasEqual: they differ at most in blocks that may have been discarded.
	ReasonReplicasEqual = "ReplicasEqual"
	// ReasonReplicasDiffer (terminal until they are repaired): see `kubectl distort repair`.
	ReasonReplicasDiffer = "ReplicasDiffer"
	// ReasonVerificationFailed (retryable): the comparison was not completed, so the condition is Unknown.
	ReasonVerificationFailed = "VerificationFailed"
)

// Verification is the result of a comparison.
type Verification struct {
	// Request is the spec.verify that it answers.
	// +kubebuilder:validation:MaxLength=64
	Request string `json:"request"`
	// Time is when it ended.
	Time metav1.Time `json:"time"`
	// Replicas are those that were compared.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:MaxLength=253
	// +optional
	Replicas []string `json:"replicas,omitempty"`
	// DifferentBytes is the size of the blocks in which they differ, or which one of them cannot read.
	// +optional
	DifferentBytes int64 `json:"differentBytes,omitempty"`
	// DiscardedBytes is the size of further blocks that are blank on only some replicas. A discard explains those.
	// +optional
	DiscardedBytes int64 `json:"discardedBytes,omitempty"`
	// Ranges are the first of the different blocks. The offsets count from the start of the replica.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +optional
	Ranges []ByteRange `json:"ranges,omitempty"`
	// Files are the first that have such a block. They are known only while the filesystem is mounted.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=512
	// +optional
	Files []string `json:"files,omitempty"`
	// Outlier is the replica that cannot read those blocks, or that differs from two others which agree.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Outlier string `json:"outlier,omitempty"`
	// Fingerprints of the different blocks are written only by version 0.2.0, and are not used any more.
	// +kubebuilder:validation:MaxLength=10924
	// +optional
	Fingerprints []byte `json:"fingerprints,omitempty"`
	// Error says why the comparison was not completed.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Error string `json:"error,omitempty"`
}

// VerificationProgress lets a comparison go on where it was interrupted.
type VerificationProgress struct {
	// Offset is the one up to which the replicas were compared, in bytes.
	// +kubebuilder:validation:Minimum=0
	Offset int64 `json:"offset"`

	// Found is the result up to that offset. A comparison goes on only for the same request and the same replicas.
	Found Verification `json:"found"`
}
