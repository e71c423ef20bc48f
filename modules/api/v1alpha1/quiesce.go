package v1alpha1

// How distort-csi prepares a volume that is in use for a snapshot. The controller annotates an
// NVMeVolumeAttachment, and the plugin on its node answers in the status.
const (
	// FeatureQuiesce: the node's plugin answers these requests.
	FeatureQuiesce = "quiesce"
	// FlushRequestAnnotation asks the attached node to write out what it has cached of the volume, before a snapshot.
	//
	//   - Annotation on: NVMeVolumeAttachment
	//   - Set by: distort-csi
	//   - Value: a number that is higher for each request
	FlushRequestAnnotation = "storage.distort.io/flush-request"
	// FreezeRequestAnnotation asks the attached node to hold all writes for a group snapshot. The freeze ends when the
	// annotation changes or is removed, or after 30 seconds.
	//
	//   - Annotation on: NVMeVolumeAttachment
	//   - Set by: distort-csi
	//   - Value: a UUID that differs for each request
	//
	// See MaxFreezeSeconds.
	FreezeRequestAnnotation = "storage.distort.io/freeze-request"
	// MaxFreezeSeconds is when a node ends a freeze by itself.
	MaxFreezeSeconds = 30
)

// ConsistencyAnnotation records which writes the snapshot has. Snapshots of earlier releases lack it.
//
//   - Annotation on: Snapshot
//   - Set by: distort-csi
//   - Value: `Flushed` if it has all that was written before it was requested, or `CrashConsistent` if it has what a
//     power loss would have left
const ConsistencyAnnotation = "storage.distort.io/consistency"

// Values of ConsistencyAnnotation.
const (
	// ConsistencyFlushed: it has all that was written before it was requested.
	ConsistencyFlushed = "Flushed"
	// ConsistencyCrash: a node did not flush the volume, so it has what a power loss would have left.
	ConsistencyCrash = "CrashConsistent"
)

// MaxQuiesceError is the longest error of a Flush or Freeze.
const MaxQuiesceError = 512

// Flush answers FlushRequestAnnotation.
type Flush struct {
	// Request is the highest one that it answers.
	Request int64 `json:"request"`
	// Error is absent if the volume was flushed.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Error string `json:"error,omitempty"`
}

// Freeze answers FreezeRequestAnnotation. It is written when the volume is frozen, and again when that has ended.
type Freeze struct {
	// Request is the one that it answers.
	// +kubebuilder:validation:MaxLength=64
	Request string `json:"request"`
	// ID is different each time that the volume is frozen.
	// +kubebuilder:validation:MaxLength=64
	ID string `json:"id"`
	// Ended is true once writes go on.
	// +optional
	Ended bool `json:"ended,omitempty"`
	// Error says why the volume was not frozen, or did not stay frozen until the request was withdrawn.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Error string `json:"error,omitempty"`
}
