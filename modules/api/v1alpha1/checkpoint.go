package v1alpha1

// MaxBusyRanges is how many busy ranges a Checkpoint can have.
const MaxBusyRanges = 64

// Checkpoint is a moment at which replicas were equal. Their storage nodes count the writes since then, so a rebuild
// compares only what was written on either side.
type Checkpoint struct {
	// ID names the counters on the storage nodes. It begins with the ID of the holder that has taken it.
	// +kubebuilder:validation:MaxLength=64
	ID string `json:"id"`
	// Replicas are the names of those whose writes are counted.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=253
	Replicas []string `json:"replicas"`
	// Busy are the ranges that had requests in flight. They are always compared.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +optional
	Busy []ByteRange `json:"busy,omitempty"`
	// Behind maps the name of a replica that was flushed and given up in order to that of one which went on.
	// The two differ only where the second was written, so the first needs no counters.
	// +kubebuilder:validation:MaxProperties=16
	// +optional
	Behind map[string]string `json:"behind,omitempty"`
}

// CheckpointRequest asks a storage node to begin new counters of the writes to a replica.
type CheckpointRequest struct {
	// ID names the new counters.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[0-9a-z-]+$`
	ID string `json:"id"`
	// Keep names earlier counters that are still needed. All others are deleted.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Keep string `json:"keep,omitempty"`
}

// CheckpointAnswer answers a CheckpointRequest.
type CheckpointAnswer struct {
	// ID is that of the request.
	// +kubebuilder:validation:MaxLength=64
	ID string `json:"id"`
	// Counting is false if the writes to this replica cannot be counted.
	// +optional
	Counting bool `json:"counting,omitempty"`
}
