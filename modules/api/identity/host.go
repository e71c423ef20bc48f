package identity

import (
	"regexp"
	"strings"
)

const (
	hostNQNPrefix = "nqn.2026-01.io.distort:host-"
	// MaxNQNLength is the largest NQN in bytes (NVM Express Base
	// Specification, §4.7 "NVMe Qualified Names"). nvmet's configfs accepts
	// longer ones and truncates them, so every producer checks.
	MaxNQNLength = 223
)

var hostNQNPattern = regexp.MustCompile(`^nqn\.2026-01\.io\.distort:host-[0-9a-f]{32}$`)

// HostNQN is the NVMe host name by which the node with this identity connects:
// the CSI node ID, which is the name of the Kubernetes node.
func HostNQN(nodeID string) string { return hostNQNPrefix + hex32(purposeHost, nodeID) }

// AttachmentHostNQN is the NVMe host name by which a node connects for one attachment. A
// controller that outlives the attachment keeps this name, which is never admitted again.
func AttachmentHostNQN(nodeID, attachmentID string) string {
	return hostNQNPrefix + hex32(purposeHost, nodeID, attachmentID)
}

// LocalDeviceUUID is the device-mapper UUID of the device through which a host reaches a volume on its own node, without
// the target. hostNQN is an AttachmentHostNQN, so the device belongs to one attachment.
func LocalDeviceUUID(hostNQN string) string { return "DISTORT-" + hostNQN }

// HostID is the NVMe host identifier that goes with HostNQN.
func HostID(nodeID string) string { return HostIDOf(HostNQN(nodeID)) }

// HostIDOf is the NVMe host identifier that goes with a host NQN: a UUID made of the same
// 128 bits, because the kernel refuses either with another partner (EINVAL). It is empty
// unless IsHostNQN.
func HostIDOf(hostNQN string) string {
	if !IsHostNQN(hostNQN) {
		return ""
	}
	h := hostNQN[len(hostNQNPrefix):]
	return strings.Join([]string{h[0:8], h[8:12], h[12:16], h[16:20], h[20:32]}, "-")
}

// IsHostNQN reports whether s has the form that HostNQN returns.
func IsHostNQN(s string) bool { return hostNQNPattern.MatchString(s) }
