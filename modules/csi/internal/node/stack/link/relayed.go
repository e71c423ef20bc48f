package link

import (
	"context"
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// Relayed is the link of a second node to the holder of a replicated volume. Its queue never fails a request, and becomes the
// gate when the node gets the mirror.
type Relayed struct{ *Direct }

// Relayed returns that link. Its queue belongs to the stage with this ID, and its connection to a request for the relay.
func (n *Node) Relayed(v layer.Volume, stageID string, c Connection) Relayed {
	d := &Direct{link: link{fabric: fabric{Node: n, Volume: v, Connection: c, relayed: true}}}
	d.wantsQueue = func() (bool, error) { return true, nil }
	d.queue = queue{
		Node: n, Volume: v, own: PrefixOf(v.UID, stageID), all: PrefixOf(v.UID),
		waits: true, mustWait: true, retryPause: retryPause, parks: true, mayResume: d.checkSameAttachment,
	}
	return Relayed{d}
}

// Connect leaves the queue as it is.
func (r Relayed) Connect(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, r.Patience)
	defer cancel()
	return r.connect(ctx, &layer.State{})
}

// Follow is for a relay that listens. It connects there, and gives the queue that namespace.
func (r Relayed) Follow(ctx context.Context, st *layer.State) error {
	elsewhere := func(p initiator.Path) bool { return !slices.Contains(r.Portals, p.Portal) }
	if slices.ContainsFunc(st.Paths, elsewhere) {
		if err := r.Part(ctx); err != nil {
			return err
		}
		return r.reconnect(ctx)
	}
	_, err := r.repair(ctx, st, func() error { return nil })
	return err
}

// Part ends the connection. The I/O that it has not completed waits in the queue with all that follows.
func (r Relayed) Part(ctx context.Context) error {
	d, err := r.queue.working(&layer.State{})
	if err != nil {
		return err
	}
	if d.Target == devmapper.Multipath && !d.Parked {
		if err := r.Mapper.SetQueueing(d.Name, true); err != nil {
			return err
		}
		if err := r.Mapper.Hold(d); err != nil {
			return err
		}
	}
	// A holder that is dead would never answer an orderly shutdown.
	if err := r.Initiator.Interrupt(ctx, r.NQN()); err != nil {
		r.Log.Error(err, "a disconnect may wait for a timeout", "volume", r.ID)
	}
	if err := r.down(ctx); err != nil {
		return err
	}
	if d, err = r.queue.working(&layer.State{}); err != nil {
		return err
	}
	return r.parkIfOrphaned(ctx, d, nil)
}

// LeaveOrigin ends the connection that the volume had before it got its mirror, if it has that. The queue must not use it any more.
func (r Relayed) LeaveOrigin(ctx context.Context) error {
	return r.Initiator.Disconnect(ctx, r.Volume.NQN())
}
