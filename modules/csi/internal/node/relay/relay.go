// Package relay lets a second node use a replicated volume through its holder, so that there is only one mirror:
//
//	second node: queue → NVMe/TCP → holder: the kernel's target → gate → mirror
//
// The two nodes meet in the VolumeMirror. The second node writes status.relayRequest, and the holder answers in status.relay.
// This package has the holder's side, and package stack/relayed the other one.
package relay

import (
	"context"
	"fmt"
	"net/netip"

	"k8s.io/client-go/util/retry"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// Objects are the mirrors in the control plane. kube.Client is the real implementation.
type Objects interface {
	// Get reads from the API server, and returns nil if there is no such mirror.
	Get(context.Context, handle.Handle) (*v1alpha1.VolumeMirror, error)
	// Update writes the status, unless the mirror has changed since it was read.
	Update(context.Context, *v1alpha1.VolumeMirror) error
	// Watched returns a mirror that this node holds, as far as a watch has shown, or nil. Callers must not modify it.
	Watched(handle.Handle) *v1alpha1.VolumeMirror
	// Seconded returns the mirrors whose second node is this one, in the same way.
	Seconded() map[handle.Handle]*v1alpha1.VolumeMirror
}

// Namespace is the one through which any holder relays the volume with this UID. It is a stored format. Its NQN is none
// of a volume, which an agent on the holder's node would take for an orphan.
func Namespace(uid string) initiator.Identity {
	return initiator.Identity{NQN: "nqn.2026-02.io.distort:relay-" + uid, NSID: identity.NSID, UUID: identity.NamespaceUUID("relay/" + uid)}
}

// PortalOf returns where a relay listens. It is zero if the holder has not got that far.
func PortalOf(r *v1alpha1.Relay) initiator.Portal {
	address, err := netip.ParseAddr(r.Portal.Address)
	if err != nil {
		return initiator.Portal{}
	}
	return initiator.Portal{Transport: initiator.TCP, Address: address, Port: uint16(r.Portal.Port)}
}

// Change calls change with the latest object, and writes that if change reports true. It does nothing if there is no object.
func Change(ctx context.Context, objects Objects, h handle.Handle, change func(*v1alpha1.VolumeMirror) bool) error {
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		o, err := objects.Get(ctx, h)
		if o == nil || !change(o) {
			return err
		}
		return objects.Update(ctx, o)
	})
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return fmt.Sprintf("%.*s", v1alpha1.MaxStageFailure, err.Error())
}
