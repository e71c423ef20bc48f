package v1alpha1

import (
	"cmp"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Condition AccessReady of an NVMeVolumeAttachment: the target admits exactly
// this host. Written by distort-agent, but for StorageNodeSilent.
const (
	ConditionAccessReady = "AccessReady"
	// ReasonGranted: the host was read back from the target's list.
	ReasonGranted = "Granted"
	// ReasonVolumeNotExported (retryable): the volume has no healthy export yet.
	ReasonVolumeNotExported = "VolumeNotExported"
	// ReasonGrantFailed (retryable): the target refused; the message says what.
	ReasonGrantFailed = "GrantFailed"
	// ReasonVolumeMismatch (terminal): the referenced volume is gone or is
	// another one now.
	ReasonVolumeMismatch = "VolumeMismatch"
	// ReasonWriteCacheLost (retryable): the storage node was restarted uncleanly, or lost the drive, and may
	// have lost writes that the host had not flushed. The host's I/O fails; its next pod gets the volume again.
	ReasonWriteCacheLost = "WriteCacheLost"
	// ReasonAttachmentEnded (terminal): the storage node has fenced this attachment before, so the object comes
	// from an older state of etcd. It admits nobody, and distort-manager deletes it.
	ReasonAttachmentEnded = "AttachmentEnded"
	// ReasonRevoking (retryable): access is being withdrawn; the message says
	// which proof is missing.
	ReasonRevoking = "Revoking"
	// ReasonRevoked: the evidence that the host is fenced is in status.revocation.
	ReasonRevoked = "Revoked"
	// ReasonStorageNodeSilent (retryable): access is to be withdrawn, and the storage
	// node's agent is silent, so that AccessReady is Unknown and nothing is released;
	// the message says which proof is missing. Written by distort-manager, until the
	// agent is back and says Revoking or Revoked.
	ReasonStorageNodeSilent = "StorageNodeSilent"
)

// What the CSI plugin of a node can do beyond the first release.
const (
	// NodeFeaturesAnnotation tells the other programs what the node's plugin and kernel can do, so that they ask the node
	// for nothing else.
	//
	//   - Annotation on: CSINode
	//   - Set by: distort-csi on that node
	//   - Value: names of features, such as `mirror`, separated by commas
	NodeFeaturesAnnotation = "storage.distort.io/features"
	// FeatureUniqueNQNs: the plugin connects by the NQNs in an attachment's status.
	FeatureUniqueNQNs = "unique-nqns"
	// FeatureModules: the list also names each InitiatorModule that the node's kernel has.
	FeatureModules = "modules"
	// FeatureNoTarget: the node's kernel has no module nvmet, so it cannot be a storage node.
	FeatureNoTarget = "no-target"
	// FeatureNoAlignmentGuard: the node's kernel needs a guard against direct I/O that is not aligned, and lacks the module for it.
	FeatureNoAlignmentGuard = "no-alignment-guard"
	// FeatureShuttingDown: the node is shutting down, so its pods cannot wait for a storage node's reboot.
	FeatureShuttingDown = "shutting-down"
)

// InitiatorModule is the kernel module that a node needs to use volumes over the transport.
func (t Transport) InitiatorModule() string {
	if t == TransportNFS {
		return "nfsv4"
	}
	return "nvme-" + string(t)
}

// NVMeVolumeAttachmentSpec is written by distort-csi and never changes.
// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="the spec of an attachment is immutable"
// +kubebuilder:validation:XValidation:rule="(self.volumeRef.kind == 'SharedVolume') == has(self.sharedVolume)",message="sharedVolume must be set exactly if volumeRef has the kind SharedVolume"
type NVMeVolumeAttachmentSpec struct {
	// VolumeRef is the volume.
	VolumeRef VolumeReference `json:"volumeRef"`
	// SharedVolume is the handle of a shared volume, if the host is one of its NFS clients. The volumeRef then has
	// the kind SharedVolume and the name of the volume's server.
	// +kubebuilder:validation:MaxLength=128
	// +optional
	SharedVolume string `json:"sharedVolume,omitempty"`
	// TargetNode is the storage node whose target admits the host, or the name of a shared volume's server.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	TargetNode string `json:"targetNode"`
	// NodeID is the CSI node ID of the host.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	NodeID string `json:"nodeID"`
	// HostNQN is the node's NQN (identity.HostNQN). The target admits it unless
	// status.hostNQN names another one.
	// +kubebuilder:validation:Pattern=`^nqn\.2026-01\.io\.distort:host-[0-9a-f]{32}$`
	// +kubebuilder:validation:MaxLength=60
	HostNQN string `json:"hostNQN"`

	// UniqueNQNs asks for NQNs that no other attachment ever has, so that a connection
	// which outlives this attachment reaches nothing. distort-csi sets it for volumes over
	// NVMe-oF when the node's plugin has the feature unique-nqns.
	// +optional
	UniqueNQNs bool `json:"uniqueNQNs,omitempty"`
	// SameZone is true for a replica whose storage node has the same label topology.kubernetes.io/zone as the host.
	// The host prefers such a replica for reads.
	// +optional
	SameZone bool `json:"sameZone,omitempty"`
	// Authentication is that of the volume, or the driver's default. Attachments of datasets, and those that an
	// older version made, have none.
	// +optional
	Authentication Authentication `json:"authentication,omitempty"`
	// HostPublicKey is what the node had published when it was attached.
	// +optional
	HostPublicKey PublicKey `json:"hostPublicKey,omitempty"`
	// ClientAddresses are those of the host to which a dataset is exported; volumes
	// over NVMe-oF have none.
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:MaxLength=45
	// +listType=atomic
	// +optional
	ClientAddresses []string `json:"clientAddresses,omitempty"`
	// AttachmentID tells the lifetimes of attachments of one name apart: a UUID
	// made when the attachment is requested.
	// +kubebuilder:validation:Pattern=`^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$`
	// +kubebuilder:validation:MaxLength=36
	AttachmentID string `json:"attachmentID"`
}

// RevocationEvidence is what proves that a host cannot reach the medium any
// more. It goes with the attachment, and stays in an event on the
// volume and in the agent's log.
type RevocationEvidence struct {
	// Observed says what was read.
	// +kubebuilder:validation:MaxLength=1024
	Observed string `json:"observed"`
	// Source is where it was read: configfs, an SPDK call, or the tables of nfsd.
	// +kubebuilder:validation:MaxLength=253
	Source string `json:"source"`
	// ObservedAt is when it was read, by the clock of the storage node.
	ObservedAt metav1.Time `json:"observedAt"`
	// Agent is the storage node whose agent read it.
	// +kubebuilder:validation:MaxLength=253
	Agent string `json:"agent"`
}

// MaxStageFailure is the longest message of a StageFailure.
const MaxStageFailure = 512

// StageFailure says that the pods on a node have lost a volume. A new pod gets it again.
type StageFailure struct {
	// Message is the cause.
	// +kubebuilder:validation:MaxLength=512
	Message string `json:"message"`
	// Time is when the node noticed it.
	Time metav1.Time `json:"time"`
}

// StageWarning says that a volume works on a node, but is at risk until it is staged again.
type StageWarning struct {
	// Message names the risk, and says what to do.
	// +kubebuilder:validation:MaxLength=512
	Message string `json:"message"`
	// Time is when the node noticed it.
	Time metav1.Time `json:"time"`
}

// NVMeVolumeAttachmentStatus is written by distort-agent, but for the fields that name another
// writer and the reason StorageNodeSilent. For a client of a shared volume, its server takes the place of the agent.
type NVMeVolumeAttachmentStatus struct {
	// ObservedAttachmentID is the attachment that the conditions speak of.
	// +optional
	ObservedAttachmentID string `json:"observedAttachmentID,omitempty"`
	// HostNQN is the NQN by which the node connects for this attachment alone
	// (identity.AttachmentHostNQN). It is absent where spec.hostNQN is admitted: without
	// spec.uniqueNQNs, or when an agent without that feature answered first.
	// +kubebuilder:validation:MaxLength=223
	// +optional
	HostNQN string `json:"hostNQN,omitempty"`

	// SubsystemNQN is the subsystem that serves this attachment alone
	// (identity.AttachmentNQN), as the kernel target has one for each node of a shared
	// volume. It is absent where the node connects to the volume's own subsystem.
	// +kubebuilder:validation:MaxLength=223
	// +optional
	SubsystemNQN string `json:"subsystemNQN,omitempty"`

	// TargetPublicKey is the storage node's, if the target demands authentication. Both nodes derive
	// the attachment's secrets from their own private key and the other's public one.
	// +optional
	TargetPublicKey PublicKey `json:"targetPublicKey,omitempty"`
	// ObservedHostPublicKey is the node's key from which the target's secrets are derived.
	// +optional
	ObservedHostPublicKey PublicKey `json:"observedHostPublicKey,omitempty"`
	// HostPublicKey replaces that of the spec. distort-csi on the node writes it when it has lost its key.
	// +optional
	HostPublicKey PublicKey `json:"hostPublicKey,omitempty"`

	// HostCannotAuthenticate withdraws the node's key. distort-csi on the node writes it when the node has
	// come back with a kernel that cannot authenticate.
	// +optional
	HostCannotAuthenticate bool `json:"hostCannotAuthenticate,omitempty"`
	// Portals are where a volume over NVMe-oF is served now. A node that has lost all paths connects there.
	// A client of a shared volume has the address of the server's Service, which distort-manager writes.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +optional
	Portals []Portal `json:"portals,omitempty"`
	// WriteCache identifies the volatile cache on the storage node that holds the host's writes until they
	// are flushed. It is absent where every acknowledged write is durable.
	// +kubebuilder:validation:MaxLength=128
	// +optional
	WriteCache string `json:"writeCache,omitempty"`
	// NoWriteCache is true if nothing on the storage node can ever cache a write of this volume or replica, so that
	// the holder of a mirror sends it no flushes. A drive whose cache is only switched off does not count.
	// +optional
	NoWriteCache bool `json:"noWriteCache,omitempty"`
	// AcceptedLoss is a writeCache that was lost. distort-csi on the node writes it once it has failed all
	// I/O that relied on that cache, and is then admitted again.
	// +kubebuilder:validation:MaxLength=128
	// +optional
	AcceptedLoss string `json:"acceptedLoss,omitempty"`
	// LastStageFailure is written by distort-csi on the node. distort-manager repeats it as an event on the claim.
	// +optional
	LastStageFailure *StageFailure `json:"lastStageFailure,omitempty"`
	// LastStageWarning is written by distort-csi on the node. distort-manager repeats it as an event on the claim.
	// +optional
	LastStageWarning *StageWarning `json:"lastStageWarning,omitempty"`
	// HolesRequest asks for holes, once for each new value. distort-csi on the node writes it when it compares
	// replicas, and removes it together with the answer.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	HolesRequest string `json:"holesRequest,omitempty"`
	// HolesSince is the ID of a checkpoint. With it, holesRequest also asks what is unchanged since then.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	HolesSince string `json:"holesSince,omitempty"`
	// CheckpointRequest is written by distort-csi on the node that holds a replicated volume.
	// +optional
	CheckpointRequest *CheckpointRequest `json:"checkpointRequest,omitempty"`
	// Checkpoint answers checkpointRequest.
	// +optional
	Checkpoint *CheckpointAnswer `json:"checkpoint,omitempty"`
	// Holes answer holesRequest.
	// +optional
	Holes *Holes `json:"holes,omitempty"`
	// Flush is the last one that a snapshot or clone has asked for. Written by distort-csi on the node.
	// +optional
	Flush *Flush `json:"flush,omitempty"`
	// Freeze is the last one that a group snapshot has asked for. Written by distort-csi on the node.
	// +optional
	Freeze *Freeze `json:"freeze,omitempty"`
	// Trim is the last one that distort-manager has asked for. Written by distort-csi on the node.
	// +optional
	Trim *Trim `json:"trim,omitempty"`
	// Expansion is the last one that the server's node was asked for. Written by distort-csi on the node.
	// +optional
	Expansion *Expansion `json:"expansion,omitempty"`
	// Server is that of a shared volume, which writes it for each of its clients.
	// +optional
	Server *NFSServerStatus `json:"server,omitempty"`
	// IOLimitsError says why the node does not enforce the volume's ioLimits. Written by distort-csi on the node.
	// distort-manager repeats it as an event on the claim.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	IOLimitsError string `json:"ioLimitsError,omitempty"`
	// IOLimitsLifted asks the server of a shared volume to lift its write limits, because this client shuts down and
	// must write its page cache first. Written by distort-csi on the node.
	// +optional
	IOLimitsLifted bool `json:"ioLimitsLifted,omitempty"`
	// Revocation is the evidence, written before the finalizer goes.
	// +optional
	Revocation *RevocationEvidence `json:"revocation,omitempty"`
	// Filesystem is the format record: the volume's as distort-agent knew it when
	// it granted access, then written by distort-csi on the node. distort-agent
	// copies it back to the volume.
	// +optional
	Filesystem *FilesystemStatus `json:"filesystem,omitempty"`
	// Conditions are AccessReady, Authenticated and Retained.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// NVMeVolumeAttachment admits one host to one export.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,categories=distort
// +kubebuilder:selectablefield:JSONPath=`.spec.targetNode`
// +kubebuilder:selectablefield:JSONPath=`.spec.nodeID`
// +kubebuilder:printcolumn:name="Volume",type=string,JSONPath=`.spec.volumeRef.name`
// +kubebuilder:printcolumn:name="Node",type=string,JSONPath=`.spec.nodeID`
// +kubebuilder:printcolumn:name="Target",type=string,JSONPath=`.spec.targetNode`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="AccessReady")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="AccessReady")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Authenticated",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Authenticated")].status`
type NVMeVolumeAttachment struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec NVMeVolumeAttachmentSpec `json:"spec"`
	// +optional
	Status NVMeVolumeAttachmentStatus `json:"status,omitempty"`
}

// HostPublicKey is the node's key that is in force.
func (a *NVMeVolumeAttachment) HostPublicKey() PublicKey {
	if a.Status.HostCannotAuthenticate {
		return ""
	}
	return cmp.Or(a.Status.HostPublicKey, a.Spec.HostPublicKey)
}

// Ended reports whether the agent has answered with ReasonAttachmentEnded.
func (a *NVMeVolumeAttachment) Ended() bool {
	c := meta.FindStatusCondition(a.Status.Conditions, ConditionAccessReady)
	return c != nil && c.Reason == ReasonAttachmentEnded
}

// NVMeVolumeAttachmentList is a list of NVMeVolumeAttachment.
// +kubebuilder:object:root=true
type NVMeVolumeAttachmentList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []NVMeVolumeAttachment `json:"items"`
}
