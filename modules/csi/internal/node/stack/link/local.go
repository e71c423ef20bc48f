package link

import (
	"context"
	"slices"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// On the volume's own storage node, the agent offers the attachment a local device that leads straight to the drive. The
// queue sends I/O there first, and over the connection as soon as the local device has failed a request. So outages,
// standby exports and fences all end up on the connection, and are handled as on any other node.

// localOffer returns the local device that a table may have, or a zero one.
func (q queue) localOffer(t devmapper.Table) devmapper.Offer {
	if t.Target != devmapper.Multipath || q.hostNQN == "" {
		return devmapper.Offer{}
	}
	offer, err := q.Mapper.Offered(identity.LocalDeviceUUID(q.hostNQN))
	if err != nil {
		q.Log.Error(err, "I/O does not take the local path", "volume", q.ID)
	}
	if err != nil || offer.Size < t.Size {
		return devmapper.Offer{}
	}
	return offer
}

// shouldSwitchLocal reports whether a queue should get a new table only for the sake of its local path: to begin using an
// offer, to release a device that was withdrawn, or to go back to one that has failed a request.
func (q queue) shouldSwitchLocal(ctx context.Context, st *layer.State, offer devmapper.Offer) bool {
	d := st.Queue
	if d.Local == offer.Number && !d.LocalFailed {
		return false
	}
	// A new table forgets the failed paths, by which a request is found that fails again and again.
	_, retrying := q.retries.Load(q.all)
	if retrying || d.FailedPaths > 0 || !d.Queueing {
		return false
	}
	if last, switched := q.localSwitches.Load(q.all); switched && q.Now().Sub(last) < calmTime {
		return false
	}
	// A new table waits for the I/O in flight, which a standby export or a drive that hangs would hold up.
	if !slices.ContainsFunc(st.Paths, q.Initiator.Serves) || q.Probe(ctx, st.Namespace) != nil {
		return false
	}
	q.localSwitches.Store(q.all, q.Now())
	return true
}

// loadWithLocal gives the queue a table, and adds the offered device to that table if it can.
func (q queue) loadWithLocal(ctx context.Context, name string, t devmapper.Table, offer devmapper.Offer) error {
	if offer == (devmapper.Offer{}) {
		return q.load(ctx, name, t)
	}
	withLocal := t
	withLocal.Local = offer.Number
	return q.suspending(ctx, name, func() error {
		err := q.Mapper.Pin(offer, func() error { return q.Mapper.Load(name, withLocal) })
		if err == nil {
			return nil
		}
		q.Log.Error(err, "I/O does not take the local path", "volume", q.ID)
		return q.Mapper.Load(name, t)
	})
}

// withoutLocal returns a device's table as queue.table would.
func withoutLocal(d devmapper.Device) devmapper.Table {
	d.Local = blockdev.Number{}
	return d.Table
}

// closeLocal makes all further I/O take the connection.
func (q queue) closeLocal() error {
	d, err := q.working(&layer.State{})
	if err != nil {
		return err
	}
	return q.Mapper.FailLocal(d)
}
