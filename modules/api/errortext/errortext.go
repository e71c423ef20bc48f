// Package errortext has the phrases by which errors of the CSI driver can be recognized. Those errors
// reach events only as text, so tools such as kubectl distort explain search for these phrases. They
// never change.
package errortext

// The phrases.
const (
	// TargetRefused: the target does not admit the node.
	TargetRefused = "target refused the connection"
	// TargetUnreachable: no portal of the target answers.
	TargetUnreachable = "target is unreachable"
	// KeyRejected: node and target do not have the same keys for the attachment.
	KeyRejected = "authentication failed"
	// PassphraseRefused: the passphrase of an encrypted volume is missing or wrong.
	PassphraseRefused = "refused to unlock the volume"
	// NFSServer: the NFS server refuses the mount or does not answer.
	NFSServer = "NFS server does not serve the mount"
	// HostUnsupported: the node lacks a kernel module or an option.
	HostUnsupported = "not supported by this host"
	// SubsystemForeign: another program on the node has connected the subsystem.
	SubsystemForeign = "subsystem is connected by somebody else"
	// NamespacesSeen: the volume's device did not appear; a list follows.
	NamespacesSeen = "namespaces seen: "
	// NamespaceAmbiguous: more than one device has the volume's identity.
	NamespaceAmbiguous = "namespace identity is not unique"
	// DeviceChanged: a device name now belongs to another namespace.
	DeviceChanged = "device changed under its name"
	// DeviceRefused: the device's content contradicts its format record.
	DeviceRefused = "refused to use the device"
	// RecordUnavailable: the format record cannot be read or written.
	RecordUnavailable = "filesystem record is not available"
	// AwaitsManager: a call waits for the manager.
	AwaitsManager = "(distort-manager)"
	// AwaitsAgent: a call waits for an agent; its node's name and ")" follow.
	AwaitsAgent = "(distort-agent on "
	// Connect: connecting failed; the rest of the subsystem's NQN follows.
	Connect = "connect nqn."
)
