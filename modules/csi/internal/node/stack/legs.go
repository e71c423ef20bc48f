package stack

import (
	"context"
	"errors"
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// legs implements mirror.Links. Each leg is a stack of a fabric and a queue, whose record the mirror keeps.
type legs struct{ *Host }

// scanTimeout is for how many seconds the I/O of a scan waits for a lost link. A plugin that is killed cannot end
// before that I/O has, and only the next plugin can fail over. The I/O of pods goes on waiting in the queue.
const scanTimeout = 20

func (l legs) stack(leg mirror.Leg) *Stack {
	v := Volume{ID: leg.Name, UID: leg.UID, origin: leg.Origin}
	portals, _ := initiator.ParsePortals(leg.Portals) // a connect refuses a target without portals
	s := &Stack{Host: l.Host, Volume: v, leg: true, scanned: leg.Scanned, attachment: leg.Attachment}
	s.use(staging.Record{
		AttachmentID: leg.AttachmentID, HostNQN: leg.HostNQN, Identity: v.identity(), Portals: portals, Params: leg.Params, TargetKey: leg.TargetKey, TLS: leg.TLS,
	})
	return s
}

// keep copies what a connect may have changed.
func (s *Stack) keep(leg *mirror.Leg) {
	leg.Portals, leg.TargetKey = initiator.PortalTexts(s.record.Portals), s.record.TargetKey
}

// Why a leg is away. These end up in events on the claim.
var (
	errNoPath  = errors.New("its connection is lost")
	errStandby = errors.New("its target is on standby")
)

func (l legs) Observe(leg mirror.Leg) (mirror.Link, error) {
	s := l.stack(leg)
	st, err := s.Observe()
	if err != nil {
		return mirror.Link{}, err
	}
	switch {
	case !slices.ContainsFunc(st.paths, initiator.Path.Live):
		st.Away = errNoPath
	case st.Away == nil && !slices.ContainsFunc(st.paths, l.Initiator.Serves):
		st.Away = errStandby
	}
	return mirror.Link{Queue: st.queue, Disk: st.namespace.Path, Away: st.Away, Refuses: queue{s}.refuses(st.queue)}, nil
}

func (l legs) Probe(ctx context.Context, leg mirror.Leg) error {
	namespace, _, err := l.Initiator.Observe(l.stack(leg).identity())
	if err != nil {
		return err
	}
	return l.read(ctx, namespace)
}

func (l legs) Up(ctx context.Context, leg *mirror.Leg) (mirror.Link, error) {
	s := l.stack(*leg)
	// Pods that have written to the replica before it became a leg must not go on if it has lost its cache.
	fronts, err := l.Mapper.List(Volume{UID: leg.UID}.queuePrefixOf(leg.AttachmentID))
	if s.member = leg.Origin && slices.ContainsFunc(fronts, devmapper.Device.Works); err == nil {
		_, err = s.upLink(ctx)
	}
	if s.keep(leg); err != nil {
		return mirror.Link{}, err
	}
	link, err := l.Observe(*leg)
	return link, errors.Join(err, link.Away)
}

func (l legs) Repair(ctx context.Context, leg *mirror.Leg) (lost string, err error) {
	s := l.stack(*leg)
	s.member = true
	st, err := s.Observe()
	if err != nil {
		return "", err
	}
	defer s.keep(leg)
	return s.repairFabric(ctx, st)
}

func (l legs) Grow(ctx context.Context, leg mirror.Leg, atLeast int64) error {
	s := l.stack(leg)
	st, err := s.Observe()
	for _, layer := range s.link() {
		if err == nil {
			err = layer.expand(ctx, st, atLeast)
		}
	}
	return err
}

func (l legs) Disconnect(ctx context.Context, leg mirror.Leg) error {
	s := l.stack(leg)
	if leg.Hangs || leg.Fenced {
		if err := l.Initiator.Interrupt(ctx, s.NQN()); err != nil {
			l.Log.Error(err, "a disconnect may wait for a timeout", "replica", leg.Name)
		}
	}
	return fabric{s}.down(ctx)
}

func (l legs) Redirect(ctx context.Context, leg mirror.Leg, to devmapper.Device) error {
	s := l.stack(leg)
	st, err := s.Observe()
	want := devmapper.Table{Target: devmapper.Multipath, Backing: to.Number, Size: to.Size}
	if err != nil || st.queue.Name == "" || st.queue.Table == want && st.queue.Queueing && st.queue.FailedPaths == 0 {
		return err
	}
	return queue{s}.load(ctx, st.queue.Name, want)
}

func (l legs) Remove(ctx context.Context, leg mirror.Leg) error {
	q := queue{l.stack(leg)}
	if err := q.down(ctx); err != nil {
		return err
	}
	return q.release(func(string) bool { return false })
}
