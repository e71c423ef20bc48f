// Package nvmet exports a block device to one host, with the kernel's NVMe target over TCP. It touches only the subsystems
// that it is asked about and ports of its own, so an agent on the same node is not disturbed.
package nvmet

import (
	"context"
	"net/netip"

	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// Module is the kernel module that an export needs.
const Module = "nvmet-tcp"

// Export is a subsystem with one namespace, one host and one portal.
type Export struct {
	Namespace initiator.Identity
	// Device is the path of the block device.
	Device  string
	HostNQN string
	Portal  initiator.Portal
}

// Security is how the host of an export proves itself. The zero value asks for nothing.
type Security struct {
	Secrets nodekey.Secrets
	// TLS needs the key of Secrets in the kernel's keyring. All exports of a portal must agree on it.
	TLS bool
}

// Target has the effects; Linux is the real one. Calls about one subsystem must not overlap.
type Target interface {
	// Prepare must come before Create. It reports whether the kernel can authenticate hosts.
	Prepare(context.Context) (authenticates bool, err error)
	// AddressTowards returns the address of this node from which it reaches another one.
	AddressTowards(netip.Addr) (netip.Addr, error)
	// Lookup reports whether anything of the subsystem exists. One that was not completed has no portal. Lookup cannot hang.
	Lookup(nqn string) (e Export, exists bool, err error)
	// Create is for a subsystem that does not exist. After an error, Remove takes away what it has left.
	Create(Export, Security) error
	// Resize tells the host of a new size of the device, if there is one.
	Resize(nqn string) error
	// Remove waits for the I/O in flight, and meanwhile holds up all other changes of the kernel's target. The host sees a lost
	// connection and no error. No such subsystem is success.
	Remove(nqn string) error
}
