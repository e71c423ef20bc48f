// Package export offers volumes to hosts. A Backend is one target (the kernel's nvmet,
// SPDK's nvmf_tgt, nfsd); it knows nothing of how a device was created, and takes all
// identities of the export from the UID of the volume's object, so that an export
// made again is the same one to its initiators.
package export

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Volume is what a backend exports: complete, so that what it does not list must
// not exist.
type Volume struct {
	// UID of the object that holds the volume.
	UID types.UID
	// DevicePath is the block device of the volume, or the name of its dataset.
	DevicePath string
	// SPDKDrive is the serial number of the drive of a volume of SPDK. It is empty for other volumes.
	SPDKDrive string
	// Portals are the addresses to listen on.
	Portals []v1alpha1.Portal
	// Former are addresses on which the export may go on listening if it does now,
	// because hosts may be connected there. They are never listened on again.
	Former []v1alpha1.Portal
	// Hosts are the NQNs of the hosts that are admitted, and no others.
	Hosts []string
	// Dedicated are those of the Hosts that have a subsystem of their own
	// (identity.AttachmentNQN). Only the kernel target has them.
	Dedicated []string
	// LocalHost is the one of the Hosts that is on this node and may get a local device, or empty. Only the kernel target has one.
	LocalHost string
	// Keys are the secrets of those of the Hosts that must authenticate.
	Keys map[string]nodekey.Secrets
	// TLS: the portals accept nothing else. Only the kernel target can.
	TLS bool
	// Standby keeps hosts connected and their I/O queued while the volume's device is
	// missing. DevicePath is then a placeholder of the same geometry, which no I/O reaches.
	// Only the kernel target can.
	Standby bool
	// Replica: it belongs to a VolumeMirror, so its writes should be counted.
	Replica bool
	// Share is how a dataset is exported.
	Share Share
}

// Host is whom an attachment admits.
type Host struct {
	NQN string
	// Dedicated: see Volume.Dedicated.
	Dedicated bool
}

// Share is what an export over NFS has besides.
type Share struct {
	ReadOnly, RootSquash bool
	// Blank: the dataset is new, and nobody was ever admitted to it.
	Blank bool
	// Clients are the Hosts, once for each of their addresses.
	Clients []Client
}

// Client is an address of an admitted host.
type Client struct {
	Host, AttachmentID string
	Address            netip.Addr
}

// Result is what Ensure had to do.
type Result struct {
	// Created: there was no export before.
	Created bool
	// Changes are one line for each change, empty when all was right.
	Changes []string
}

// Repaired reports whether an export that existed had drifted.
func (r Result) Repaired() bool { return !r.Created && len(r.Changes) > 0 }

// Evidence is what proves that a host is fenced.
type Evidence struct {
	// Observed says what was read, in one line.
	Observed string
	// Source is where it was read.
	Source string
	// At is when, by the clock of this node.
	At time.Time
}

// Observation is one bulk read of all exports of a backend.
type Observation interface {
	// Differences says how the export of the volume has drifted;
	// empty means that Ensure would change nothing.
	Differences(v Volume) ([]string, error)
	// Serving reports whether the volume has an export that hosts reach on all its portals.
	Serving(v Volume) bool
	// Device returns what a subsystem of the volume exports, and whether that is a
	// placeholder; "" without such an export.
	Device(volume types.UID) (path string, standby bool)
	// Sessions counts the hosts that are connected to the volume; false where the target
	// does not show who is.
	Sessions(volume types.UID) (int, bool)
	// Orphans are the exports with a name of DISTORT's whose volume is not among
	// those given. They are reported and never touched: only the object of a volume
	// permits to remove its export.
	Orphans(volumes []types.UID) []string
	// Foreign are the devices of the exports that do not have a name of DISTORT's, by
	// name of the export. They are somebody else's.
	Foreign() map[string][]string
	// Unseen says what the target does not show; empty when it shows everything.
	Unseen() string
	// Guests describes the hosts that are connected to the volume's export although
	// the volume does not admit them; none where the target does not show who is.
	Guests(v Volume) []string
}

// Backend exports volumes. All methods may be called from many goroutines and end
// with their context.
type Backend interface {
	// Name is what NVMePartition.spec.targetBackend says for this backend.
	Name() v1alpha1.TargetBackend
	// Ensure makes the export exactly so. A host that is not listed is fenced before
	// a new one is admitted.
	Ensure(ctx context.Context, v Volume) (Result, error)
	// EnsureAll is Ensure for many volumes whose hosts are trying to reconnect: no
	// host reaches any of them before all are there, but for those that take longer
	// than each. The errors are in the order of the volumes.
	EnsureAll(ctx context.Context, each time.Duration, all []Volume) []error
	// Remove takes the export away and reads back that it is gone. No export is a
	// success. It is ErrConnected, and nothing is done, while the target shows a host
	// that is connected; not every target shows that.
	Remove(ctx context.Context, volume types.UID) error
	// Revoke fences the host: without an error, none of its writes can reach the
	// medium any more. No export is a success, with that as the evidence.
	Revoke(ctx context.Context, volume types.UID, host Host) (Evidence, error)
	// Revalidate announces the current size of the device to the hosts, which stay
	// connected. Without an error, that size is what the target serves.
	Revalidate(ctx context.Context, volume types.UID) error
	// Fresh reports whether the target was started since anything listened there, and has
	// forgotten everything: then all of it is made together (EnsureAll) before one of it
	// is made. The kernel never forgets while it runs.
	Fresh(ctx context.Context) (bool, error)
	// Observe reads all exports at once.
	Observe(ctx context.Context) (Observation, error)
}

// Errors of all backends.
var (
	// ErrUnsupported: this agent has no such backend.
	ErrUnsupported = errors.New("target backend not supported by this agent")
	// ErrInvalid: the volume can never be exported as it is; trying again is
	// useless.
	ErrInvalid = errors.New("volume cannot be exported")
	// ErrNotListening: the target cannot listen on a portal now, whatever the volume.
	ErrNotListening = errors.New("portal cannot be opened")
	// ErrConnected: hosts are connected to the export.
	ErrConnected = errors.New("hosts are connected")
)

// Backends are the backends of one agent, by name.
type Backends map[v1alpha1.TargetBackend]Backend

// NewBackends returns the backends by their names.
func NewBackends(all ...Backend) Backends {
	out := Backends{}
	for _, b := range all {
		out[b.Name()] = b
	}
	return out
}

// Get returns the backend of that name, or ErrUnsupported with the names there
// are.
func (b Backends) Get(name v1alpha1.TargetBackend) (Backend, error) {
	if backend := b[name]; backend != nil {
		return backend, nil
	}
	var have []string
	for _, n := range slices.Sorted(maps.Keys(b)) {
		have = append(have, string(n))
	}
	return nil, fmt.Errorf("%w: %q (it has %s)", ErrUnsupported, name, strings.Join(have, ", "))
}
