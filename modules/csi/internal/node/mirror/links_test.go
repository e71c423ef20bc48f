package mirror

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// links are a process as Links, whose Remove is not that of the Mapper.
type links struct{ *process }

const maxRetries = 3

func queueName(leg record.Leg) string { return "queue-" + leg.Name + leg.AttachmentID }

func (l links) Observe(leg record.Leg) (link legs.Link, err error) {
	err = l.look(func() error {
		queue := l.kernel.named(queueName(leg))
		if link.Away = errIO; queue == nil || !queue.Works() {
			return nil
		}
		if link.Queue = queue.Device; queue.Backing.Major != namespaceMajor {
			return nil
		}
		if c := l.kernel.connections[queue.Backing.Minor]; c.admits() && (!c.cut || c.unnoticed || c.former) {
			if link.Disk = queue.Backing.String(); queue.FailedPaths < devmapper.Paths {
				link.Away = nil
			} else {
				link.Refuses = queue.retries == maxRetries
			}
		}
		return nil
	})
	return link, err
}

func (l links) Queue(leg record.Leg) (devmapper.Device, error) {
	link, err := l.Observe(leg)
	return link.Queue, err
}

func (l links) Up(_ context.Context, leg *record.Leg, _ legs.Options) (legs.Link, error) {
	if link, err := l.Observe(*leg); err != nil || link.Away == nil {
		return link, err
	}
	err := l.effect("connect "+queueName(*leg), func() error {
		c, k := &connection{replica: l.replicas[leg.Name], attachment: leg.AttachmentID}, l.kernel
		if c.cut || !c.admits() {
			return errIO
		}
		queue := k.named(queueName(*leg))
		if queue == nil {
			queue = k.create(queueName(*leg))
		}
		k.connections = append(k.connections, c)
		queue.resume(&devmapper.Table{Target: devmapper.Multipath, Backing: blockdev.Number{Major: namespaceMajor, Minor: uint32(len(k.connections) - 1)}, Size: regions * record.ChunkSize})
		return nil
	})
	link, _ := l.Observe(*leg)
	return link, err
}

func (l links) Repair(ctx context.Context, leg *record.Leg, o legs.Options) (lost string, err error) {
	if link, _ := l.Observe(*leg); link.Disk == "" && o.MayPark {
		_ = l.Park(ctx, *leg)
	}
	err = l.look(func() error {
		switch r, queue := l.replicas[leg.Name], l.kernel.named(queueName(*leg)); {
		case r.cut:
		case r.admitted != leg.AttachmentID || r.lostCache():
			lost = "it has ended"
		case queue != nil && queue.Works():
			if queue.retries++; queue.FailedPaths < devmapper.Paths || queue.retries > maxRetries {
				queue.retries = 0
			}
			if queue.Backing.Major == namespaceMajor {
				c := l.kernel.connections[queue.Backing.Minor]
				c.closed = false
				c.hasFastFail = o.Timeouts != nil && o.Timeouts.FailsFast()
			}
			queue.unpark()
			queue.FailedPaths, queue.Queueing = 0, true
			take(&queue.held, queue.dispatch)
		}
		return nil
	})
	return lost, err
}

func (l links) Probe(ctx context.Context, leg record.Leg) error {
	link, err := l.Observe(leg)
	if err != nil || link.Disk == "" {
		return cmp.Or(err, link.Away)
	}
	if err := async.Sleep(ctx, l.replicas[leg.Name].probeDelay); err != nil {
		return err
	}
	return l.transfer(ctx, link.Queue.Backing, &bio{op: read, elsewhere: true})
}

func (l links) Expiry(_ context.Context, leg record.Leg, _ initiator.Params) (expiry legs.Expiry, err error) {
	err = l.effect("", func() error {
		switch c := l.kernel.connections[l.kernel.named(queueName(leg)).Backing.Minor]; {
		case c.closed:
			expiry = legs.GivenUp
		case c.failsFast():
			expiry = legs.FailsFast
		}
		return nil
	})
	return expiry, err
}

func (links) Grow(context.Context, record.Leg, int64) error { return nil }

func (l links) Disconnect(_ context.Context, leg record.Leg, parting legs.Parting) error {
	<-time.After(2 * effectTime)
	return l.effect("disconnect "+leg.Name, func() error {
		if r := l.object.Status.Replica(leg.Name); r != nil && r.Leaving && parting != legs.Fenced {
			return context.DeadlineExceeded // the fence has overtaken the shutdown of the controller
		}
		for _, c := range l.kernel.connections {
			c.closed = c.closed || c.name == leg.Name
		}
		l.kernel.retry()
		return nil
	})
}

func (l links) ensure(ctx context.Context, leg record.Leg, t devmapper.Table) error {
	return l.calls.Do(ctx, fmt.Sprint(queueName(leg), t), func() error {
		link, err := l.Observe(leg)
		switch q := link.Queue; {
		case err != nil, !q.Works(), q.Table == t && q.Queueing && q.FailedPaths == 0:
			return err
		case q.Table == t:
			return cmp.Or(l.Reinstate(q), l.SetQueueing(q.Name, true))
		}
		return l.load(ctx, link.Queue.Name, t)
	})
}

func (l links) Redirect(ctx context.Context, leg record.Leg, to devmapper.Device) error {
	return l.ensure(ctx, leg, devmapper.Table{Target: devmapper.Multipath, Backing: to.Number, Size: to.Size})
}

func (l links) Remove(ctx context.Context, leg record.Leg) error {
	if err := l.ensure(ctx, leg, devmapper.Table{Target: devmapper.Dead}); err != nil {
		return err
	}
	return l.process.Remove(queueName(leg))
}

func (l links) Park(_ context.Context, leg record.Leg) error {
	link, err := l.Observe(leg)
	if !link.Queue.Spins() || link.Queue.Stacked() {
		return err
	}
	return l.process.Park(link.Queue.Name)
}
