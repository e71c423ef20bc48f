package link

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// Legs are the links of mirrors, which keep their records.
type Legs struct{ node *Node }

var _ legs.Links = Legs{}

// Legs returns those of the node.
func (n *Node) Legs() Legs { return Legs{n} }

// scanTimeout is for how many seconds the I/O of a scan waits for a lost link. A plugin that is killed cannot end
// before that I/O has, and only the next plugin can fail over. The I/O of pods goes on waiting in the queue.
const scanTimeout = 20

// Why a leg is away. These end up in events on the claim.
var (
	errNoPath  = errors.New("its connection is lost")
	errStandby = errors.New("its target is on standby")
)

// legPrefix names the attachment too. A replica may have two legs, one that was given up and one that is rebuilt.
func legPrefix(leg record.Leg) string {
	if leg.Origin {
		return PrefixOf("origin-"+leg.UID, leg.AttachmentID) // the front may have the usual name
	}
	return PrefixOf(leg.UID, leg.AttachmentID)
}

func (s Legs) link(leg record.Leg) *link {
	v, prefix := layer.Volume{ID: leg.Name, UID: leg.UID}, legPrefix(leg)
	portals, _ := initiator.ParsePortals(leg.Portals) // a connect refuses a target without portals
	namespace := v.Identity()
	namespace.NQN = cmp.Or(leg.SubsystemNQN, namespace.NQN)
	l := &link{keepsLoss: true, fabric: fabric{Node: s.node, Volume: v, Connection: Connection{
		AttachmentID: leg.AttachmentID, Attachment: leg.Attachment, HostNQN: leg.HostNQN, Namespace: namespace,
		Portals: portals, Params: leg.Params, TargetKey: leg.TargetKey, TLS: leg.TLS, Mirrored: true,
	}}}
	l.queue = queue{
		Node: s.node, Volume: v, own: prefix, all: prefix, hostNQN: leg.HostNQN, isLeg: true,
		waits: leg.Params.WaitsForever(), mayResume: l.checkSameAttachment,
	}
	if leg.NoWriteCache {
		l.queue.skipsFlushes = s.node.Caches.absent(leg.AttachmentID)
	}
	return l
}

// use applies the options of a connect or a repair.
func (l *link) use(o legs.Options) {
	l.queue.parks = o.MayPark
	if o.Timeouts != nil {
		l.Params = *o.Timeouts
	} else if o.Scanned {
		l.failAfter = new(scanTimeout)
	}
	if o.Alone {
		l.queue.retryPause = retryPause
	}
}

// keep copies what a connect may have changed.
func (l *link) keep(leg *record.Leg) {
	leg.Portals, leg.TargetKey = initiator.PortalTexts(l.Portals), l.TargetKey
}

// observe leaves out the other devices of the subsystem, since nothing is ever mounted from a leg.
func (s Legs) observe(leg record.Leg) (*link, *layer.State, error) {
	l, st := s.link(leg), &layer.State{}
	l.observe(st)
	queue, err := l.queue.working(st)
	if queue.Name != "" {
		observeQueue(st, queue)
	}
	return l, st, err
}

// Observe implements legs.Links.
func (s Legs) Observe(leg record.Leg) (legs.Link, error) {
	l, st, err := s.observe(leg)
	switch {
	case err != nil:
		return legs.Link{}, err
	case !slices.ContainsFunc(st.Paths, initiator.Path.Live):
		st.Away = errNoPath
	case st.Away == nil && !slices.ContainsFunc(st.Paths, l.Initiator.Serves):
		st.Away = errStandby
	}
	return legs.Link{Queue: st.Queue, Disk: st.Namespace.Path, Away: st.Away, Refuses: l.queue.refuses(st.Queue)}, nil
}

// Queue implements legs.Links.
func (s Legs) Queue(leg record.Leg) (devmapper.Device, error) {
	return queue{Node: s.node, all: legPrefix(leg)}.working(&layer.State{})
}

// Probe implements legs.Links.
func (s Legs) Probe(ctx context.Context, leg record.Leg) error {
	namespace, _, err := s.node.Initiator.Observe(s.link(leg).Identity())
	if err != nil {
		return err
	}
	return s.node.read(ctx, namespace)
}

// Expiry implements legs.Links.
func (s Legs) Expiry(ctx context.Context, leg record.Leg, timeouts initiator.Params) (legs.Expiry, error) {
	l := s.link(leg)
	_, paths, err := l.Initiator.Observe(l.Identity())
	if missing, found := errors.AsType[*initiator.NotFoundError](err); found && missing.Reason == initiator.NoController {
		return legs.GivenUp, nil
	}
	if !timeouts.FailsFast() {
		return legs.NotExpired, nil
	}
	queue, err := s.Queue(leg)
	if err != nil {
		return legs.NotExpired, err
	}
	backing, found, err := l.backingOf(queue)
	if found && l.failsFast(ctx, backing, paths) {
		return legs.FailsFast, nil
	}
	return legs.NotExpired, err
}

// Up implements legs.Links.
func (s Legs) Up(ctx context.Context, leg *record.Leg, o legs.Options) (legs.Link, error) {
	l := s.link(*leg)
	l.use(o)
	// Pods that have written to the replica before it became a leg must not go on if it has lost its cache.
	fronts, err := l.Mapper.List(PrefixOf(leg.UID, leg.AttachmentID))
	if err != nil {
		return legs.Link{}, err
	}
	l.keepsLoss = leg.Origin && slices.ContainsFunc(fronts, devmapper.Device.Works)
	err = l.up(ctx)
	l.keep(leg)
	if err != nil {
		return legs.Link{}, err
	}
	now, err := s.Observe(*leg)
	return now, errors.Join(err, now.Away)
}

// Repair implements legs.Links.
func (s Legs) Repair(ctx context.Context, leg *record.Leg, o legs.Options) (lost string, err error) {
	l, st, err := s.observe(*leg)
	if err != nil {
		return "", err
	}
	l.use(o)
	defer l.keep(leg)
	return l.repair(ctx, st, func() error { return nil })
}

// Grow implements legs.Links.
func (s Legs) Grow(ctx context.Context, leg record.Leg, atLeast int64) error {
	l, st, err := s.observe(leg)
	if err != nil {
		return err
	}
	return l.Expand(ctx, st, atLeast)
}

// Disconnect implements legs.Links.
func (s Legs) Disconnect(ctx context.Context, leg record.Leg, parting legs.Parting) error {
	l := s.link(leg)
	if err := l.queue.closeLocal(); err != nil {
		return err
	}
	if leg.TooSlow || parting == legs.Fenced {
		if err := l.Initiator.Interrupt(ctx, l.NQN()); err != nil {
			l.Log.Error(err, "a disconnect may wait for a timeout", "replica", leg.Name)
		}
	}
	return l.down(ctx)
}

// Redirect implements legs.Links.
func (s Legs) Redirect(ctx context.Context, leg record.Leg, to devmapper.Device) error {
	q, want := s.link(leg).queue, devmapper.Table{Target: devmapper.Multipath, Backing: to.Number, Size: to.Size}
	d, err := q.working(&layer.State{})
	switch {
	case err != nil, d.Name == "":
		return err
	case d.Table != want:
		return q.load(ctx, d.Name, want)
	case d.FailedPaths > 0: // a load would wait for the I/O that the other device holds
		err = q.Mapper.Reinstate(d)
	}
	if !d.Queueing {
		err = errors.Join(err, q.Mapper.SetQueueing(d.Name, true))
	}
	return err
}

// Remove implements legs.Links.
func (s Legs) Remove(ctx context.Context, leg record.Leg) error {
	q := s.link(leg).queue
	if err := q.down(ctx); err != nil {
		return err
	}
	return q.release(func(string) bool { return false })
}

// Park implements legs.Links.
func (s Legs) Park(ctx context.Context, leg record.Leg) error {
	l := s.link(leg)
	l.queue.parks = true
	d, err := l.queue.working(&layer.State{})
	if err != nil {
		return err
	}
	return l.parkIfOrphaned(ctx, d, nil)
}
