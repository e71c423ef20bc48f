package v1alpha1

// Condition Broken, status.verdict of an NVMePartition, Volume or VolumeMirror: the first boundary that
// the volume has not passed for half a minute, in the words of `kubectl distort explain`.
// A volume that is well has none. What goes wrong on the node of a pod only that command
// sees. Written by distort-manager.
const (
	ConditionBroken = "Broken"
	// ReasonPlacement (retryable): no drive or pool takes the volume, or it has too few current replicas.
	ReasonPlacement = "Placement"
	// ReasonStorage (retryable): its agent, its drive or pool, or its backing volume is not there.
	ReasonStorage = "Storage"
	// ReasonExport (retryable): the target does not serve it.
	ReasonExport = "Export"
	// ReasonAccess (retryable): a host cannot be admitted, or cannot be fenced.
	ReasonAccess = "Access"
	// ReasonNoPersistentVolume (retryable): the volume is a quarter of an hour old and has no
	// PersistentVolume, as when its claim was deleted while it was created. It only takes capacity.
	ReasonNoPersistentVolume = "NoPersistentVolume"
)
