package link

import (
	"context"

	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// Direct is the link of a volume without a mirror.
type Direct struct {
	link
	wantsQueue func() (bool, error)
}

var _ layer.Link = (*Direct)(nil)

// Direct returns the link of a volume. Up asks wantsQueue before it creates a queue.
func (n *Node) Direct(v layer.Volume, c Connection, wantsQueue func() (bool, error)) *Direct {
	d := &Direct{link: link{fabric: fabric{Node: n, Volume: v, Connection: c}}, wantsQueue: wantsQueue}
	d.queue = queue{
		Node: n, Volume: v, own: PrefixOf(v.UID, c.AttachmentID), all: PrefixOf(v.UID), hostNQN: c.HostNQN,
		waits: c.Params.WaitsForever(), failsRefused: true, retryPause: retryPause, parks: true, mayResume: d.checkSameAttachment,
	}
	return d
}

// Observe implements layer.Layer.
func (d *Direct) Observe(st *layer.State) (err error) {
	d.observe(st)
	if st.Blocks, err = d.Initiator.Blocks(d.NQN()); err != nil {
		return err
	}
	switch queue, err := d.queue.working(st); {
	case queue.Name == "":
		return err
	case !d.queue.waits && !st.Has(queue.Backing):
		st.Fail("its connection was given up, since its class does not wait for ever")
	default:
		observeQueue(st, queue)
	}
	return nil
}

// Up implements layer.Layer.
func (d *Direct) Up(ctx context.Context, st *layer.State) error {
	if err := d.connect(ctx, st); err != nil {
		return err
	}
	if st.Queue.Name == "" {
		if wanted, err := d.wantsQueue(); err != nil || !wanted {
			return err
		}
	}
	return d.queue.up(ctx, st)
}

// Repair connects again, unless it returns why no I/O may land any more. If the volume is served at other
// portals now, it first has them recorded.
func (d *Direct) Repair(ctx context.Context, st *layer.State, record func([]initiator.Portal) error) (ended string, err error) {
	return d.repair(ctx, st, func() error { return record(d.Portals) })
}

// Release implements layer.Link.
func (d *Direct) Release(shown layer.Shown) error { return d.queue.release(shown) }

// Front is the queue that a volume had before it got its mirror. Any other volume with a mirror has none.
type Front struct{ queue queue }

// Front returns that of a volume.
func (n *Node) Front(v layer.Volume) Front {
	return Front{queue{Node: n, Volume: v, all: PrefixOf(v.UID)}}
}

// Observe adds a front that has lost its mirror, too.
func (f Front) Observe(st *layer.State) error {
	d, err := f.queue.working(st)
	if d.Name != "" {
		st.Queue, st.Blocks = d, append(st.Blocks, initiator.Block{Name: d.Node(), Number: d.Number})
	}
	return err
}

// Down fails its I/O for good.
func (f Front) Down(ctx context.Context) error { return f.queue.down(ctx) }

// Release removes it if it has ended.
func (f Front) Release(shown layer.Shown) error { return f.queue.release(shown) }
