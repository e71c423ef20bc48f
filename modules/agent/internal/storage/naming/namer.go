// Package naming lets a drive keep the serial number that its volumes refer to.
//
// A derived serial number changes with the node's name, the slot, the path and --shared-serials. The identifier of the
// drive's layout is a hash of the serial number under which it was written, so that one is found again among those of
// NVMeDevices and claims. If none fits, the drive gets a serial number that derives from the layout. Nothing is written.
package naming

import (
	"context"
	"fmt"
	"sync"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	// maxAge is how long a layout and the list of claims are remembered. Every attachment scans the drives.
	maxAge = 20 * time.Second
	// patience is how long a scan waits for new drives, and for the API server.
	patience = 10 * time.Second
)

// Namer implements inventory.Namer. All fields must be set before the first scan.
type Namer struct {
	Node string
	// Cache holds only this node's NVMeDevices. Live reads from the API server.
	Cache, Live client.Reader
	// Read is ReadLayout outside tests.
	Read func(inventory.Drive) (Layout, error)

	mu      sync.Mutex
	layouts map[medium]*reading
	// adopted outlives the layouts, so that the identifier of a drive stays the same while its layout is replaced.
	adopted map[string]inventory.LayoutID

	claimed   claims
	claimsErr error
	listed    time.Time
}

// Name implements inventory.Namer.
func (n *Namer) Name(ctx context.Context, drives []inventory.Detected) []inventory.Name {
	names := make([]inventory.Name, len(drives))
	var devices v1alpha1.NVMeDeviceList
	err := ctx.Err() // a scan that was stopped lacks drives
	if err == nil {
		err = n.Cache.List(ctx, &devices, client.UnsafeDisableDeepCopy)
	}
	if err != nil {
		for i := range names {
			names[i].Err = fmt.Errorf("list the NVMeDevices of this node: %w", err)
		}
		return names
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	here := node{drives: n.withLayouts(ctx, drives), devices: devices.Items, claims: func() (claims, error) { return n.claims(ctx) }}
	here.nameAll()
	if n.adopted == nil {
		n.adopted = map[string]inventory.LayoutID{}
	}
	for i, c := range here.drives {
		if c.name.Serial == c.layout.adoptedSerial() {
			n.adopted[c.name.Serial] = c.layout.LayoutID
		}
		names[i] = c.name
		names[i].Adopted = n.adopted[c.name.Serial]
	}
	return names
}

// claims returns the serial numbers of all claims. Once it has had an answer, a failure leaves it at that one.
func (n *Namer) claims(ctx context.Context) (claims, error) {
	if time.Since(n.listed) < maxAge {
		return n.claimed, n.claimsErr
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var all v1alpha1.NVMeDeviceClaimList
	if err := n.Live.List(ctx, &all); err == nil {
		n.claimed, n.claimsErr = claims{}, nil
		for _, claim := range all.Items {
			serial, node := claim.Spec.SerialNumber, claim.Status.NodeName
			n.claimed[serial] = n.claimed[serial] || node != "" && node != n.Node
		}
	} else if n.claimed == nil {
		n.claimsErr = fmt.Errorf("list NVMeDeviceClaims: %w", err)
	}
	n.listed = time.Now()
	return n.claimed, n.claimsErr
}
