package record

import (
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// Leg is the attachment of one replica to this node.
type Leg struct {
	// Name, UID and Node are those of the replica.
	Name string `json:"name"`
	UID  string `json:"uid"`
	Node string `json:"node"`
	// SameZone is true if the replica's node is in this node's zone.
	SameZone bool `json:"sameZone,omitempty"`
	// Origin is true if the replica was the volume itself before the volume got a mirror. Both have the same UID.
	Origin bool `json:"origin,omitempty"`

	Attachment   formatonce.AttachmentRef `json:"attachment"`
	AttachmentID string                   `json:"attachmentID"`
	HostNQN      string                   `json:"hostNQN"`
	// SubsystemNQN is empty for the replica's own subsystem. That of a ReadWriteMany volume has one for each attachment.
	SubsystemNQN string           `json:"subsystemNQN,omitempty"`
	Portals      []string         `json:"portals"`
	Params       initiator.Params `json:"params"`
	TargetKey    string           `json:"targetKey,omitempty"`
	TLS          bool             `json:"tls,omitempty"`
	// WriteCache names the volatile cache of the replica's storage node. It is empty where writes are durable.
	WriteCache string `json:"writeCache,omitempty"`
	// NoWriteCache is true if nothing on that node can ever cache a write.
	NoWriteCache bool `json:"noWriteCache,omitempty"`
	// Traceparent is the attachment's trace context. It names the operation to which the replica's rebuild belongs.
	Traceparent string `json:"traceparent,omitempty"`
	// Disconnected is true once a leg that was given up has no NVMe controller.
	Disconnected bool `json:"disconnected,omitempty"`
	// TooSlow is true if the leg was given up as too slow. Nothing must wait for its requests then.
	TooSlow bool `json:"hangs,omitempty"`
}

// Has reports whether one of the legs belongs to the replica with this name.
func Has(legs []Leg, name string) bool {
	return slices.ContainsFunc(legs, func(leg Leg) bool { return leg.Name == name })
}

// Names returns the names of the legs' replicas.
func Names(legs []Leg) (names []string) {
	for _, leg := range legs {
		names = append(names, leg.Name)
	}
	return names
}
