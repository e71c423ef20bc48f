package v1alpha1

// FeatureRelay: the node's plugin can use a replicated volume that two nodes have at a time.
const FeatureRelay = "relay"

// RelayRequest is how the second node of a replicated volume asks the holder for access.
type RelayRequest struct {
	// ID is different each time that the second node stages the volume. Its host NQN and its secrets derive from it.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=36
	ID string `json:"id"`
	// HostPublicKey is absent if the second node does not authenticate.
	// +optional
	HostPublicKey PublicKey `json:"hostPublicKey,omitempty"`
	// LostCaches is status.lostCaches as it was when the second node staged the volume. The holder answers only while both are equal.
	// +optional
	LostCaches int32 `json:"lostCaches,omitempty"`
	// Connected is true while the I/O of the second node reaches the holder.
	// +optional
	Connected bool `json:"connected,omitempty"`
	// Lost is true while the second node has a device for its pods, and that does not reach the holder any more.
	// +optional
	Lost bool `json:"lost,omitempty"`
}

// Relay is the export through which the holder of a replicated volume serves the second node. The holder records it before
// it creates the export, and removes the record after the export. So the second node is fenced while there is none.
type Relay struct {
	// ID is that of the request.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=36
	ID string `json:"id"`
	// Portal is where the holder listens.
	// +optional
	Portal Portal `json:"portal,omitempty,omitzero"`
	// TargetPublicKey is the holder's, if it demands authentication.
	// +optional
	TargetPublicKey PublicKey `json:"targetPublicKey,omitempty"`
	// Error says why the holder cannot export the volume. It keeps trying.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Error string `json:"error,omitempty"`
}

// Stays reports whether the node keeps its access to the volume, in this role or in the other one. h may be nil.
func (h *MirrorHolder) Stays() bool { return h != nil && (!h.Releasing || h.Yields) }
