package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// KindVolumeMirror is the kind of a replicated volume. No VolumeReference in an object has it.
const KindVolumeMirror VolumeKind = "VolumeMirror"

// What replication adds to other objects.
const (
	// ReplicaOfAnnotation marks the object as a part of a replicated volume, or as one copy of a snapshot of such a volume.
	// DISTORT does not treat the object as a volume or snapshot of its own.
	//
	//   - Annotation on: NVMePartition, Volume, Snapshot, NVMeVolumeAttachment
	//   - Set by: distort-manager, distort-csi or `kubectl distort recover`
	//   - Value: the handle of the replicated volume, or on a Snapshot the handle of the snapshot
	ReplicaOfAnnotation = "storage.distort.io/replica-of"
	// ReplacesAnnotation names the replica whose place this one takes. The two may share a failure domain.
	//
	//   - Annotation on: NVMePartition or Volume that is a replica
	//   - Set by: distort-manager
	//   - Value: the name of the replaced replica
	ReplacesAnnotation = "storage.distort.io/replaces"
	// BlockSizeAnnotation keeps a replica away from drives whose logical blocks are larger than its volume's. On a
	// VolumeMirror it fixes the block size that pods see, whatever the replicas have. There it is written once, and only if
	// the size is above 512.
	//
	//   - Annotation on: VolumeMirror, and NVMePartition or Volume that is a replica
	//   - Set by: distort-manager
	//   - Value: the volume's logical block size in bytes
	BlockSizeAnnotation = "storage.distort.io/block-size"
	// FeatureMirror: the node's plugin and kernel can use replicated volumes.
	FeatureMirror = "mirror"
)

// Condition Replicated of a VolumeMirror: it has as many current and available replicas as it should.
// Written by distort-manager.
const (
	ConditionReplicated = "Replicated"
	// ReasonReplicated: it has them.
	ReasonReplicated = "Replicated"
	// ReasonDegraded (retryable): a replica is missing, unavailable or stale; the message says which, and why.
	ReasonDegraded = "Degraded"
	// ReasonRebuilding (retryable): a replica is being brought up to date.
	ReasonRebuilding = "Rebuilding"
	// ReasonTooFewReplicas (retryable): fewer replicas are current than spec.minCurrentReplicas, so writes wait.
	ReasonTooFewReplicas = "TooFewReplicas"
	// ReasonNoCurrentReplica (terminal): no replica is known to have all writes, because the last current one was
	// lost or the objects were restored. `kubectl distort use-replica` chooses one.
	ReasonNoCurrentReplica = "NoCurrentReplica"
)

// VolumeMirrorSpec is written by distort-csi. An administrator may change replicas, backend, migration, verify and skipUnreadable.
// +kubebuilder:validation:XValidation:rule="has(self.partition) != has(self.volume)",message="exactly one of partition and volume must be set"
// +kubebuilder:validation:XValidation:rule="has(self.partition) == has(oldSelf.partition)",message="the kind of the replicas is immutable"
// +kubebuilder:validation:XValidation:rule="self.minCurrentReplicas == oldSelf.minCurrentReplicas",message="minCurrentReplicas is immutable"
// +kubebuilder:validation:XValidation:rule="has(self.origin) == has(oldSelf.origin) && (!has(self.origin) || self.origin == oldSelf.origin)",message="origin is immutable"
// +kubebuilder:validation:XValidation:rule="!has(self.backend) || self.backend.name == 'zfs' || !has(self.volume) || !has(self.volume.encryption)",message="a volume that ZFS encrypts cannot get another backend, which would store it in plain text"
// +kubebuilder:validation:XValidation:rule="self.minCurrentReplicas <= self.replicas",message="minCurrentReplicas must not be above replicas"
// +kubebuilder:validation:XValidation:rule="has(self.seed) == has(oldSelf.seed) && (!has(self.seed) || self.seed == oldSelf.seed)",message="seed is immutable"
type VolumeMirrorSpec struct {
	// Replicas is how many the volume should have.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=3
	Replicas int32 `json:"replicas"`
	// MinCurrentReplicas is how many must have a write before it is acknowledged.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:default=1
	// +optional
	MinCurrentReplicas int32 `json:"minCurrentReplicas,omitempty"`
	// InitialReplicas is how many it is created with, if the storage nodes for the others are down then.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=3
	// +optional
	InitialReplicas int32 `json:"initialReplicas,omitempty"`
	// ReplaceAfterSeconds is how long a replica may be away before another one takes its place.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:default=600
	// +optional
	ReplaceAfterSeconds int32 `json:"replaceAfterSeconds,omitempty"`
	// Authentication is that of a node which rebuilds the volume while no pod uses it, if the replicas name none.
	// +optional
	Authentication Authentication `json:"authentication,omitempty"`
	// Partition is the spec of each replica on a drive. Only the first replica gets its source.
	// +optional
	Partition *NVMePartitionSpec `json:"partition,omitempty"`
	// Volume is the same for replicas on pools.
	// +optional
	Volume *VolumeSpec `json:"volume,omitempty"`
	// Seed is set if no replica can be a clone of the source, because the source has no snapshots or another backend, or its
	// drive or pool cannot take the volume.
	// +optional
	Seed *MirrorSeed `json:"seed,omitempty"`
	// Origin is the handle of a volume of the same name that was created without a mirror. It becomes the first
	// replica, and its handle then stands for the mirror, so its PersistentVolume stays as it is.
	// +kubebuilder:validation:MaxLength=128
	// +optional
	Origin string `json:"origin,omitempty"`
	// Backend takes the place of the one that partition or volume has. Replicas of any other backend are migrated.
	// +optional
	Backend *MirrorBackend `json:"backend,omitempty"`
	// Migration asks for one replica to be migrated. Removing it cancels that, unless the copy is current already.
	// +optional
	Migration *Migration `json:"migration,omitempty"`
	// Verify asks for a comparison of the current replicas, once for each new value. Written by `kubectl distort verify`,
	// and by distort-manager for its schedule.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Verify string `json:"verify,omitempty"`
	// SkipUnreadable is the ID of unreadable data without which a rebuild may finish. Written by `kubectl distort skip-unreadable`.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	SkipUnreadable string `json:"skipUnreadable,omitempty"`
}

// MirrorSeed describes what a volume is copied from, before it can be used. If the source has snapshots, that is a
// temporary first replica: a clone beside the source, to which nothing is written.
type MirrorSeed struct {
	// Backend is that of the source.
	// +kubebuilder:validation:Enum=partition;lvm;lvm-thin;spdk;zfs
	Backend string `json:"backend"`
	// Size of the source in bytes.
	// +kubebuilder:validation:Minimum=1
	Size int64 `json:"size"`
	// Volume is the handle of a source that has no snapshots. Its own VolumeMirror writes the first replica of this one.
	// +kubebuilder:validation:MaxLength=128
	// +optional
	Volume string `json:"volume,omitempty"`
	// Encryption is that of a source which ZFS encrypts.
	// +optional
	Encryption *Encryption `json:"encryption,omitempty"`
}

// ReplicaState says whether a replica has the volume's data.
// +kubebuilder:validation:Enum=Current;Stale;Syncing;Removing
type ReplicaState string

// Replica states.
const (
	// ReplicaCurrent has every write that was acknowledged. Only such replicas are read.
	ReplicaCurrent ReplicaState = "Current"
	// ReplicaStale may lack writes.
	ReplicaStale ReplicaState = "Stale"
	// ReplicaSyncing is stale, and the holder brings it up to date.
	ReplicaSyncing ReplicaState = "Syncing"
	// ReplicaRemoving is being deleted.
	ReplicaRemoving ReplicaState = "Removing"
)

// MaxReplicaMessage is the longest message of a Replica.
const MaxReplicaMessage = 512

// Replica is one NVMePartition or Volume of a replicated volume.
type Replica struct {
	// Name is that of its object.
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
	// UID is the one in its handle. It is absent until the object exists.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=36
	// +optional
	UID types.UID `json:"uid,omitempty"`
	// Node is its storage node.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Node string `json:"node,omitempty"`
	// State says whether it has the volume's data.
	State ReplicaState `json:"state"`
	// Since is when it got that state.
	Since metav1.Time `json:"since"`
	// Message says why it became stale, or why its last rebuild failed.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Message string `json:"message,omitempty"`
	// Intact is true for a stale replica that lacks no write, because the volume was stopped in order and has not been
	// opened since. It is current again as soon as the last holder is fenced on it.
	// +optional
	Intact bool `json:"intact,omitempty"`
	// Damaged is true for a stale replica that has wrong data, so that its rebuild compares all of it. Written by `kubectl distort repair`.
	// +optional
	Damaged bool `json:"damaged,omitempty"`
	// AttachmentID is that of the holder's attachment. A replica that becomes stale gets a new one, so that no
	// write from before can land after its rebuild.
	// +kubebuilder:validation:MaxLength=36
	// +optional
	AttachmentID string `json:"attachmentID,omitempty"`
	// Granted is true once the target has admitted that attachment.
	// +optional
	Granted bool `json:"granted,omitempty"`
	// WriteCache is the status.writeCache of the attachment through which it was last written. After a holder's crash,
	// a replica whose new attachment has the same one is preferred. Written by the holder.
	// +optional
	WriteCache string `json:"writeCache,omitempty"`

	// Progress of its rebuild, in percent.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=100
	// +optional
	Progress int32 `json:"progress,omitempty"`

	// EstimatedEnd is when its rebuild ends if it keeps its rate so far.
	// +optional
	EstimatedEnd *metav1.Time `json:"estimatedEnd,omitempty"`
	// FailedRebuilds counts those since it was last current.
	// +kubebuilder:validation:Minimum=0
	// +optional
	FailedRebuilds int32 `json:"failedRebuilds,omitempty"`
	// AwaySince is when it became unavailable, or when the first of its failed rebuilds ended.
	// +optional
	AwaySince *metav1.Time `json:"awaySince,omitempty"`
	// Replaces names the replica that is removed when this one is current.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Replaces string `json:"replaces,omitempty"`
	// Leaving asks the holder to stop using it, since enough other replicas are current.
	// +optional
	Leaving bool `json:"leaving,omitempty"`
	// Guest is true for the first replica of a clone, which is only listed while it is copied.
	// +optional
	Guest bool `json:"guest,omitempty"`
	// Unreadable is present while its rebuild lacks only data that no current replica can read.
	// +optional
	Unreadable *UnreadableData `json:"unreadable,omitempty"`
}

// UnreadableData names bad blocks.
type UnreadableData struct {
	// ID changes with the blocks.
	// +kubebuilder:validation:MaxLength=64
	ID string `json:"id"`
	// Bytes is the size of all of them.
	Bytes int64 `json:"bytes"`
	// Ranges are the first of them. The offsets count from the start of the replica.
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	Ranges []ByteRange `json:"ranges"`
}

// MirrorHolder is the one node that may use the replicas, or the second node, which reaches them through that one.
type MirrorHolder struct {
	// NodeID is its CSI node ID.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	NodeID string `json:"nodeID"`
	// ID is different each time that a node gets the volume. It stays when holder and second node change places.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=36
	ID string `json:"id"`
	// Published is true if the node has the volume for its pods. Otherwise it only rebuilds or verifies
	// replicas, and yields to a pod at once.
	// +optional
	Published bool `json:"published,omitempty"`
	// Releasing is true while the node is being fenced. It can record nothing any more.
	// +optional
	Releasing bool `json:"releasing,omitempty"`
	// Yields is true for a holder that becomes the second node when it is released.
	// +optional
	Yields bool `json:"yields,omitempty"`
	// Authentication is that of its attachments.
	// +optional
	Authentication Authentication `json:"authentication,omitempty"`
	// HostPublicKey is what the node had published when it became the holder.
	// +optional
	HostPublicKey PublicKey `json:"hostPublicKey,omitempty"`
}

// VolumeMirrorStatus is written by distort-manager, distort-csi and the holder, each under the resourceVersion
// that it has decided with. That orders the loss of a replica against a change of the holder.
type VolumeMirrorStatus struct {
	// Size in bytes, which every current replica has. It is absent until all first replicas exist.
	// +optional
	Size int64 `json:"size,omitempty"`
	// NetworkDomain is that of the first replica's node.
	// +optional
	NetworkDomain DomainName `json:"networkDomain,omitempty"`
	// Holder is absent while no node has the volume.
	// +optional
	Holder *MirrorHolder `json:"holder,omitempty"`
	// SecondNode has a ReadWriteMany volume for its pods too. Its I/O goes through the holder, whose place it takes when that is released.
	// +optional
	SecondNode *MirrorHolder `json:"secondNode,omitempty"`
	// RelayRequest is present while the second node has the volume staged. Written by that node.
	// +optional
	RelayRequest *RelayRequest `json:"relayRequest,omitempty"`
	// Relay answers relayRequest. Written by the holder.
	// +optional
	Relay *Relay `json:"relay,omitempty"`
	// Unstaged is true if the pods of the holder have left a ReadWriteMany volume, so that it yields to the second node. Written by the holder.
	// +optional
	Unstaged bool `json:"unstaged,omitempty"`
	// LostCaches counts how often a ReadWriteMany volume was opened without writes that had not been flushed. A second node fails
	// its I/O when that has happened since it staged the volume. Written by the holder.
	// +optional
	LostCaches int32 `json:"lostCaches,omitempty"`
	// Open is true from before a holder's first write until it has stopped in order. While it is true,
	// current replicas may differ in writes that were not acknowledged.
	// +optional
	Open bool `json:"open,omitempty"`
	// NoDiscards is true while no earlier holder can have left blocks that a discard has made different.
	// +optional
	NoDiscards bool `json:"noDiscards,omitempty"`
	// Checkpoint is the last one. Written by the holder. Without it, replicas are compared as a whole after a holder's crash.
	// +optional
	Checkpoint *Checkpoint `json:"checkpoint,omitempty"`
	// NeedsRestart is written by a holder whose pods use a device that no new mirror can be put under.
	// +optional
	NeedsRestart bool `json:"needsRestart,omitempty"`
	// Replicas are the volume's, with those that replace others, and the first one of a clone that is being copied.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	// +optional
	Replicas []Replica `json:"replicas,omitempty"`
	// Current is how many replicas are current, of how many, such as "2/3".
	// +optional
	Current string `json:"current,omitempty"`
	// Rebuild is the progress of a rebuild, such as "40%".
	// +optional
	Rebuild string `json:"rebuild,omitempty"`
	// Compression is what was last read back from the replicas.
	// +optional
	Compression string `json:"compression,omitempty"`
	// RateLimits are what was last read back from the replicas.
	// +optional
	RateLimits RateLimits `json:"rateLimits,omitempty,omitzero"`
	// Filesystem is the format record. distort-manager copies it to the replicas, for their snapshots.
	// +optional
	Filesystem *FilesystemStatus `json:"filesystem,omitempty"`
	// Verification is the last one.
	// +optional
	Verification *Verification `json:"verification,omitempty"`
	// VerificationProgress is present while a comparison is unfinished. Written by the holder.
	// +optional
	VerificationProgress *VerificationProgress `json:"verificationProgress,omitempty"`

	// LastStageFailure is written by the holder. distort-manager repeats it as an event on the claim.
	// +optional
	LastStageFailure *StageFailure `json:"lastStageFailure,omitempty"`
	// LastStageWarning is written by the holder. distort-manager repeats it as an event on the claim.
	// +optional
	LastStageWarning *StageWarning `json:"lastStageWarning,omitempty"`
	// Conditions are Replicated, Migrating and Verified; and Placed, Provisioned, Exported, Resized, Modified and AccessReady as far as
	// they sum up those of the replicas and their attachments.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	// Verdict is condition Broken. Written by distort-manager.
	// +optional
	Verdict *metav1.Condition `json:"verdict,omitempty"`
}

// VolumeMirror is a volume that is replicated or was migrated. Its replicas are ordinary volumes, over which the pod's node
// mirrors in its kernel.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=distort
// +kubebuilder:selectablefield:JSONPath=`.status.holder.nodeID`
// +kubebuilder:selectablefield:JSONPath=`.status.secondNode.nodeID`
// +kubebuilder:printcolumn:name="Claim",type=string,JSONPath=`.metadata.annotations.storage\.distort\.io/requested-by`
// +kubebuilder:printcolumn:name="Current",type=string,JSONPath=`.status.current`
// +kubebuilder:printcolumn:name="State",type=string,JSONPath=`.status.conditions[?(@.type=="Replicated")].reason`
// +kubebuilder:printcolumn:name="Rebuild",type=string,JSONPath=`.status.rebuild`
// +kubebuilder:printcolumn:name="Migration",type=string,JSONPath=`.status.conditions[?(@.type=="Migrating")].reason`
// +kubebuilder:printcolumn:name="Holder",type=string,JSONPath=`.status.holder.nodeID`
// +kubebuilder:printcolumn:name="Broken",type=string,JSONPath=`.status.verdict.reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Second Node",type=string,priority=1,JSONPath=`.status.secondNode.nodeID`
// +kubebuilder:printcolumn:name="Message",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Replicated")].message`
type VolumeMirror struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec VolumeMirrorSpec `json:"spec"`
	// +optional
	Status VolumeMirrorStatus `json:"status,omitempty"`
}

// VolumeMirrorList is a list of VolumeMirror.
// +kubebuilder:object:root=true
type VolumeMirrorList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []VolumeMirror `json:"items"`
}
