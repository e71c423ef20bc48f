package v1alpha1

// Authentication says whether the two nodes of an attachment prove themselves to each other by DH-HMAC-CHAP.
// +kubebuilder:validation:Enum=required;preferred;off
type Authentication string

// Modes of authentication.
const (
	// AuthenticationRequired: a volume is not attached where either node cannot authenticate.
	AuthenticationRequired Authentication = "required"
	// AuthenticationPreferred: there it is attached without.
	AuthenticationPreferred Authentication = "preferred"
	// AuthenticationOff: the target admits a host by its NQN alone.
	AuthenticationOff Authentication = "off"
)

// PublicKey is the public half of a node's key (package nodekey): 32 bytes in base64.
// +kubebuilder:validation:Pattern=`^[A-Za-z0-9+/]{43}=$`
// +kubebuilder:validation:MaxLength=44
type PublicKey string

// PublicKeyAnnotation publishes the key from which the secrets of the node's attachments are derived. A node without
// the annotation cannot authenticate.
//
//   - Annotation on: CSINode
//   - Set by: distort-csi on that node, if the kernel can authenticate
//   - Value: the public half of the node's key: 32 bytes in base64
const PublicKeyAnnotation = "storage.distort.io/public-key"

// LUKSHeaderSize is what an encrypted volume takes beyond its capacity, in bytes.
const LUKSHeaderSize = 16 << 20

// Security is how a volume over NVMe-oF is protected.
// +kubebuilder:validation:XValidation:rule="!has(self.tls) || !self.tls || (has(self.authentication) && self.authentication == 'required')",message="tls needs authentication required"
type Security struct {
	// Authentication of its attachments; absent means the driver's default at the time of each.
	// +optional
	Authentication Authentication `json:"authentication,omitempty"`
	// TLS encrypts its connections over TCP.
	// +optional
	TLS bool `json:"tls,omitempty"`
	// Encrypted has the node that uses the volume encrypt it with LUKS2. The sizes in the object then include
	// 16 MiB for the header.
	// +optional
	Encrypted bool `json:"encrypted,omitempty"`
}

// Overhead is how many bytes of the volume its user cannot have.
func (s Security) Overhead() int64 {
	if s.Encrypted {
		return LUKSHeaderSize
	}
	return 0
}

// SecurityOf returns that of a volume of any kind.
func SecurityOf(s Slice) Security {
	switch v := s.(type) {
	case *NVMePartition:
		return v.Spec.Security
	case *Volume:
		return v.Spec.Security
	case *VolumeMirror:
		return SecurityOf(v.Template())
	}
	return Security{}
}

// Condition Authenticated of an NVMeVolumeAttachment: the target demands the attachment's key of the host.
// An attachment without spec.authentication does not have it. Written by distort-agent.
const (
	ConditionAuthenticated = "Authenticated"
	// ReasonKeysInstalled: the keys were read back from the target.
	ReasonKeysInstalled = "KeysInstalled"
	// ReasonKeysPending (retryable): the host is not admitted yet.
	ReasonKeysPending = "KeysPending"
	// ReasonAuthenticationOff: the StorageClass or the chart turns it off.
	ReasonAuthenticationOff = "AuthenticationOff"
	// ReasonHostCannotAuthenticate: the node that uses the volume had published no key; its kernel or its
	// plugin is too old.
	ReasonHostCannotAuthenticate = "HostCannotAuthenticate"
	// ReasonTargetCannotAuthenticate: the storage node cannot; the message says why.
	ReasonTargetCannotAuthenticate = "TargetCannotAuthenticate"
)
