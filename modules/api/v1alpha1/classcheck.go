package v1alpha1

// ClassChecksConfigMap is a ConfigMap in the driver's namespace. distort-csi keeps a ClassCheck
// there as JSON for each StorageClass of the driver, under the name of the class.
const ClassChecksConfigMap = "distort-storage-classes"

// ClassCheck is what distort-csi makes of a StorageClass.
// +kubebuilder:object:generate=false
type ClassCheck struct {
	// ResourceVersion of the class that was checked.
	ResourceVersion string `json:"resourceVersion"`
	// ParameterError is why every claim of the class is refused.
	ParameterError string `json:"parameterError,omitempty"`
	// MountOptionError is why claims for a new filesystem are refused.
	MountOptionError string `json:"mountOptionError,omitempty"`
	// SecretError names the parameters whose Secrets the sidecars may not read.
	SecretError string `json:"secretError,omitempty"`
	// Kind, Backend and Transport are those of its volumes; absent with a ParameterError.
	Kind      VolumeKind    `json:"kind,omitempty"`
	Backend   TargetBackend `json:"backend,omitempty"`
	Transport Transport     `json:"transport,omitempty"`
	// VolumeManager is absent for partitions and for volumes of pools.
	VolumeManager VolumeManager `json:"volumeManager,omitempty"`
	// Replicas is absent for volumes that are not replicated.
	Replicas int32 `json:"replicas,omitempty"`
}
