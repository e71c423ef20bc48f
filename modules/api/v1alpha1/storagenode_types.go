package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Reasons of condition Ready of a StorageNode. Written by distort-agent.
const (
	// ReasonObservationSucceeded: the node can serve, and at least one of its declared pools.
	ReasonObservationSucceeded = "ObservationSucceeded"
	// ReasonNodeNotFound: no Kubernetes node has this name.
	ReasonNodeNotFound = "NodeNotFound"
	// ReasonNodeReadFailed: the Kubernetes node could not be read.
	ReasonNodeReadFailed = "NodeReadFailed"
	// ReasonInvalidAuthoritativeIdentity: spec names no usable pool identity.
	ReasonInvalidAuthoritativeIdentity = "InvalidAuthoritativeIdentity"
	// ReasonDisabled: spec.enabled is false.
	ReasonDisabled = "Disabled"
	// ReasonNodeNotReady: the Kubernetes node is not Ready.
	ReasonNodeNotReady = "NodeNotReady"
	// ReasonEndpointInvalid: no address can be published.
	ReasonEndpointInvalid = "EndpointInvalid"
	// ReasonCapacityAccountingFailed: the free space could not be sampled.
	ReasonCapacityAccountingFailed = "CapacityAccountingFailed"
	// ReasonDiscoveryFailed: the pools could not be listed.
	ReasonDiscoveryFailed = "DiscoveryFailed"
	// ReasonPoolIdentityMismatch: no pool with a declared GUID is online. The message names
	// the pools that are imported instead.
	ReasonPoolIdentityMismatch = "PoolIdentityMismatch"
)

// Condition PoolsAvailable of a StorageNode is false while a declared pool is missing or cannot be
// read, and absent otherwise. The node's other pools work on. Its reason is PoolIdentityMismatch
// or CapacityAccountingFailed. Written by distort-agent.
const ConditionPoolsAvailable = "PoolsAvailable"

// Condition PoolsHealthy of a StorageNode is false while a declared pool has lost redundancy, and absent otherwise.
// Such a pool keeps serving, and takes new volumes only when no healthy one can. Written by distort-agent.
const (
	ConditionPoolsHealthy = "PoolsHealthy"
	// ReasonPoolDegraded: ZFS reports the pool as DEGRADED. The message names it.
	ReasonPoolDegraded = "PoolDegraded"
)

// Condition ZFSCompatible of a StorageNode: the agent's ZFS programs suit the node's kernel
// module. It is present only when they may not suit it. The node's pools are used all the same. Written by
// distort-agent.
const (
	ConditionZFSCompatible = "ZFSCompatible"
	// ReasonVersionsDiffer: they are of different release series, or a version cannot be read.
	ReasonVersionsDiffer = "VersionsDiffer"
)

// Condition EndpointsResolved of a StorageNode: each host of spec.endpoints stands for an address that the node
// can serve on. Only a node with spec.endpoints has it. Written by distort-agent.
const (
	ConditionEndpointsResolved = "EndpointsResolved"
	// ReasonResolved: volumes are served on the addresses of spec.endpoints.
	ReasonResolved = "Resolved"
	// ReasonUnresolved (retryable): a name has no answer, or a host is no address of the node. Volumes stay on the
	// addresses that they had. The message names each such host.
	ReasonUnresolved = "Unresolved"
)

// EndpointProtocol is what an endpoint of a storage node speaks.
// +kubebuilder:validation:Enum=nfs;nvme-tcp;nvme-rdma
type EndpointProtocol string

// Endpoint protocols, which are also the transports of a Volume.
const (
	ProtocolNFS      EndpointProtocol = "nfs"
	ProtocolNVMeTCP  EndpointProtocol = "nvme-tcp"
	ProtocolNVMeRDMA EndpointProtocol = "nvme-rdma"
)

// PoolGUID is a ZFS pool's GUID as a canonical decimal number, not zero.
// +kubebuilder:validation:Pattern=`^[1-9][0-9]{0,19}$`
// +kubebuilder:validation:MinLength=1
// +kubebuilder:validation:MaxLength=20
type PoolGUID string

// StorageNodeSpec is written by an administrator.
// +kubebuilder:validation:XValidation:rule="self.networkDomain == oldSelf.networkDomain",message="networkDomain is immutable"
// +kubebuilder:validation:XValidation:rule="!has(self.cordonedPoolGUIDs) || self.cordonedPoolGUIDs.all(g, has(self.authoritativePoolGUIDs) && g in self.authoritativePoolGUIDs)",message="every GUID of cordonedPoolGUIDs must be in authoritativePoolGUIDs"
type StorageNodeSpec struct {
	// AuthoritativePoolGUIDs are the only pools that this node owns. A node that
	// serves drives alone has none. A GUID may be added at any time, and removed once its
	// pool holds no volume.
	// +kubebuilder:validation:MaxItems=32
	// +listType=set
	// +optional
	AuthoritativePoolGUIDs []PoolGUID `json:"authoritativePoolGUIDs,omitempty"`
	// CordonedPoolGUIDs are those of the pools that take no new volumes.
	// +kubebuilder:validation:MaxItems=32
	// +listType=set
	// +optional
	CordonedPoolGUIDs []PoolGUID `json:"cordonedPoolGUIDs,omitempty"`
	// Enabled lets new volumes be placed here.
	// +kubebuilder:default=true
	// +optional
	Enabled *bool `json:"enabled,omitempty"`
	// Evacuate keeps new volumes off the node's drives and pools, and migrates those that they have.
	// +optional
	Evacuate bool `json:"evacuate,omitempty"`
	// NetworkDomain is the network that the node's endpoints are on.
	NetworkDomain DomainName `json:"networkDomain"`
	// ReachableFrom are further network domains whose nodes reach the endpoints. It may change at any
	// time, which moves no volume and changes no PersistentVolume.
	// +kubebuilder:validation:MaxItems=63
	// +listType=set
	// +optional
	ReachableFrom []DomainName `json:"reachableFrom,omitempty"`
	// Endpoints choose the addresses on which the node serves its drives and pools. A protocol without one
	// has the addresses that the agent is configured with, and nfs those of nvme-tcp.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=protocol
	// +listMapKey=host
	// +optional
	Endpoints []EndpointHost `json:"endpoints,omitempty"`
	// OvercommitRatio is how many times their space each pool may promise to thin volumes,
	// such as 1.5. Absent means 1. It may change at any time.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	// +optional
	OvercommitRatio float64 `json:"overcommitRatio,omitempty"`
}

// EndpointHost names addresses of a storage node for one protocol.
type EndpointHost struct {
	// Protocol that is served there.
	Protocol EndpointProtocol `json:"protocol"`
	// Host is an IPv4 address, an IPv6 address without brackets, or a DNS name. The node's agent resolves
	// a name, and uses those of its addresses that the node has.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="isIP(self) || self.matches('^([A-Za-z0-9]([-A-Za-z0-9]{0,61}[A-Za-z0-9])?[.])*[A-Za-z]([-A-Za-z0-9]{0,61}[A-Za-z0-9])?[.]?$')",message="must be an IP address or a DNS name, without a port, brackets or a scheme",messageExpression="'host ' + self + ' must be an IP address or a DNS name, without a port, brackets or a scheme'"
	Host string `json:"host"`
}

// Endpoint is an address of a storage node.
type Endpoint struct {
	// Protocol that the endpoint speaks.
	Protocol EndpointProtocol `json:"protocol"`
	// Host is an IPv4 address, an IPv6 address without brackets, or a DNS name.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Host string `json:"host"`
	// Address is the IP address that Host stands for, if that is a DNS name. A name with several has an entry for each.
	// +kubebuilder:validation:MaxLength=45
	// +optional
	Address string `json:"address,omitempty"`
	// Port that the endpoint listens on.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port"`
}

// PoolStatus is an observed pool.
type PoolStatus struct {
	// GUID is the pool's identity.
	GUID PoolGUID `json:"guid"`
	// Name is the pool's name now.
	// +kubebuilder:validation:MaxLength=255
	Name string `json:"name"`
	// FreeBytes is the sampled free space, less what thin volumes still count for.
	// +kubebuilder:validation:Minimum=0
	FreeBytes int64 `json:"freeBytes"`
	// SampleGeneration only grows; a volume whose accountedGeneration it has
	// reached is part of the sample.
	// +kubebuilder:validation:Minimum=0
	SampleGeneration int64 `json:"sampleGeneration"`
	// CapacityObservedAt is when the sample was taken.
	// +optional
	CapacityObservedAt *metav1.Time `json:"capacityObservedAt,omitempty"`
	// Ready is true when volumes can be placed on the pool.
	// +optional
	Ready bool `json:"ready,omitempty"`
	// Degraded is true while ZFS reports that the pool works with a missing or failing disk.
	// +optional
	Degraded bool `json:"degraded,omitempty"`
	// InUse is true while the pool holds a Volume.
	// +optional
	InUse bool `json:"inUse,omitempty"`
	// Thin is absent for a pool without thin volumes and overcommit.
	// +optional
	Thin *PoolThinStatus `json:"thin,omitempty"`
}

// PoolThinStatus is what a sample of a pool says about its thin volumes.
type PoolThinStatus struct {
	// OvercommitRatio is the one that freeBytes was computed with.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	OvercommitRatio float64 `json:"overcommitRatio"`
	// DataPercent of the space that thin volumes can reach is used by them, rounded down.
	// +kubebuilder:validation:Minimum=0
	DataPercent int32 `json:"dataPercent"`
	// NearlyFull pools take no new volume, snapshot or expansion.
	// +optional
	NearlyFull bool `json:"nearlyFull,omitempty"`
}

// PoolReservation is the space on a pool that a volume has, or is about to get, and
// that the published sample of the pool does not contain yet.
type PoolReservation struct {
	// PoolGUID is the pool.
	PoolGUID PoolGUID `json:"poolGUID"`
	// Name of the Volume.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
	// UID of the Volume.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=36
	UID types.UID `json:"uid"`
	// Size in bytes that is taken of the pool (capacity.Zvol, and capacity.ThinShare of that for
	// a thin volume).
	// +kubebuilder:validation:Minimum=1
	Size int64 `json:"size"`
}

// StorageNodeStatus is written by distort-agent, but for Reservations.
type StorageNodeStatus struct {
	// ObservedGeneration is the generation that the status speaks of.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// LastObservedTime is when the pools were last sampled.
	// +optional
	LastObservedTime *metav1.Time `json:"lastObservedTime,omitempty"`
	// ReachableFrom are the network domains that reach the endpoints: spec.networkDomain and spec.reachableFrom.
	// +kubebuilder:validation:MaxItems=64
	// +listType=set
	// +optional
	ReachableFrom []DomainName `json:"reachableFrom,omitempty"`
	// Endpoints are the addresses that volumes are served from.
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	// +optional
	Endpoints []Endpoint `json:"endpoints,omitempty"`
	// Pools are the observed pools.
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=guid
	// +optional
	Pools []PoolStatus `json:"pools,omitempty"`
	// Reservations are the volumes that the samples in Pools do not contain. Written
	// by distort-manager under the resourceVersion that the decision was made with,
	// before a volume is placed; so managers that are active at once never give more
	// than a pool has.
	// +kubebuilder:validation:MaxItems=1024
	// The API server refuses a second one of the same UID.
	// +listType=map
	// +listMapKey=uid
	// +optional
	Reservations []PoolReservation `json:"reservations,omitempty"`
	// Orphans are the first 256 volumes and snapshots in the pools that no object owns.
	// +kubebuilder:validation:MaxItems=256
	// +listType=atomic
	// +optional
	Orphans []Orphan `json:"orphans,omitempty"`
	// MissingPools are the declared pools that ZFS has not imported.
	// +kubebuilder:validation:MaxItems=32
	// +listType=set
	// +optional
	MissingPools []PoolGUID `json:"missingPools,omitempty"`
	// Conditions are Ready, EndpointsResolved, PoolsAvailable, PoolsHealthy, Audited, ZFSCompatible and ThinPoolHealthy.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// StorageNode declares the ZFS pools and the storage network of a node. An administrator
// creates it, with the node's name.
//
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.status) || !has(oldSelf.status.pools) || !has(oldSelf.spec.authoritativePoolGUIDs) || oldSelf.status.pools.all(p, !has(p.inUse) || !p.inUse || !(p.guid in oldSelf.spec.authoritativePoolGUIDs) || has(self.spec.authoritativePoolGUIDs) && p.guid in self.spec.authoritativePoolGUIDs)",message="a pool that holds volumes (status.pools[].inUse) must stay declared",fieldPath=".spec.authoritativePoolGUIDs"
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=distort
// +kubebuilder:selectablefield:JSONPath=`.spec.networkDomain`
// +kubebuilder:printcolumn:name="Domain",type=string,JSONPath=`.spec.networkDomain`
// +kubebuilder:printcolumn:name="Enabled",type=boolean,JSONPath=`.spec.enabled`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Reachable From",type=string,JSONPath=`.spec.reachableFrom`,priority=1
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type StorageNode struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec StorageNodeSpec `json:"spec"`
	// +optional
	Status StorageNodeStatus `json:"status,omitempty"`
}

// StorageNodeList is a list of StorageNode.
// +kubebuilder:object:root=true
type StorageNodeList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []StorageNode `json:"items"`
}
