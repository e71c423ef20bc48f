package mirror

import (
	"context"

	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
)

// A class may limit how long I/O waits in an outage. While policy.Timeouts says that the limit applies, a repair gives the
// connection of the only leg the class's timeouts, and the kernel keeps the time as it does for a plain volume.
//
// The leg's queue and the gate still hold the I/O that the connection fails, until the plugin has seen that a timeout has
// expired. So a timeout that is left on a connection when a rebuild begins sends no error to a dm-mirror.

// timeouts returns the parameters of the volume's class if its timeouts apply now, and otherwise nil.
func (v *volume) timeouts() *initiator.Params {
	return policy.Timeouts(v.file.Load(), v.node.Objects.Watched(v.handle))
}

// enforceTimeouts fails the I/O of pods while a timeout of the class has expired. It needs no API server.
func (r *reconcile) enforceTimeouts(ctx context.Context) error {
	expiry, err := r.expiry(ctx)
	if err != nil {
		return err
	}
	queue := r.members[0].Queue
	switch expiry {
	case legs.GivenUp:
		return unusableError("its connection was given up, since its class does not wait for ever")
	case legs.FailsFast:
		return r.v.gate.StartFailing(r.devices.Gate(r.state), queue)
	default:
		return r.v.gate.StopFailing(queue)
	}
}

func (r *reconcile) expiry(ctx context.Context) (legs.Expiry, error) {
	class, member := r.v.timeouts(), r.members[0]
	if class == nil || member.Reachable() {
		return legs.NotExpired, nil
	}
	if !member.HasQueue() {
		return legs.NotExpired, nil // the node was rebooted, or the leg was taken down
	}
	return r.v.node.Links.Expiry(ctx, member.Leg, *class)
}
