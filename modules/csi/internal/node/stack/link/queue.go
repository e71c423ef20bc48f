package link

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/step"
)

// queue is a device of the device mapper that outlives the namespace. The kernel removes a namespace when
// a target says "do not retry", which a target also does after a second outage in the middle of a reconnect.
// For a class that waits for ever, the device then queues I/O until it has a new namespace.
//
// A device belongs to one attachment. One that has ended has the target Dead for good, so its queue never lands.
type queue struct {
	*Node
	layer.Volume
	// own begins the names of this attachment's devices, and all those of the devices that the queue looks after.
	own, all string
	// hostNQN is that of the attachment. It is empty for the node's own, which gets no local path.
	hostNQN string
	// isLeg: a dm-mirror may be above it.
	isLeg bool
	// skipsFlushes is set for a leg whose storage had no write cache when it was attached. It says whether that still holds.
	// While that is not known it is nil, and the setting stays as it is.
	skipsFlushes *bool
	// waits: a new device queues I/O. Otherwise it passes errors on.
	waits bool
	// mustWait: so does one that was created to pass errors on, from its next table on.
	mustWait bool
	// failsRefused: a request that the target fails again and again is failed. Otherwise it stays queued.
	failsRefused bool
	// retryPause is that constant, or zero.
	retryPause time.Duration
	// parks: a device without a path may be suspended. Its statistics then no longer show the I/O that waits.
	parks bool
	// mayResume returns why the I/O that a device has queued must not go to a new namespace.
	mayResume func(context.Context, devmapper.Device) error
}

// Prefix begins the names of all queues. One is named <Prefix><volume UID>-<attachment ID>-<number>.
const Prefix = "distort-queue-"

// PrefixOf begins the names of a volume's queues, or with an attachment's ID those of that attachment.
func PrefixOf(uid string, attachmentID ...string) string {
	return Prefix + strings.Join(append([]string{uid}, attachmentID...), "-") + "-"
}

// working returns the device that has not ended, or a zero one.
func (q queue) working(st *layer.State) (devmapper.Device, error) {
	all, err := q.Mapper.List(q.all)
	if i := slices.IndexFunc(all, devmapper.Device.Works); i >= 0 {
		return all[i], err
	}
	st.FailIfEnded(all)
	return devmapper.Device{}, err
}

// observeQueue adds a working device to what was seen of its namespace.
func observeQueue(st *layer.State, d devmapper.Device) {
	st.Queue, st.Blocks = d, append(st.Blocks, initiator.Block{Name: d.Node(), Number: d.Number})
	switch {
	case st.Namespace.Name == "": // the fabric has said why
	case !st.Namespace.Is(d.Backing):
		st.SetAway("Reconnecting", layer.Errorf(layer.ErrAway, "%s has lost its namespace, and does not have the new one yet", d.Node()))
	case d.FailedPaths == devmapper.Paths:
		st.SetAway("TargetError", layer.Errorf(layer.ErrAway, "%s queues I/O since the target has answered with errors", d.Node()))
	default:
		st.Device = st.Over(d)
	}
}

func (q queue) up(ctx context.Context, st *layer.State) (err error) {
	ctx, end := step.Begin(ctx, "map the device")
	defer func() { end(err) }()
	if st.Queue.Name == "" {
		if st.Queue.Name, err = q.create(); err != nil {
			return err
		}
	}
	return q.follow(ctx, st)
}

// create takes the first name that no ended device has. One that a killed process left without a table serves.
func (q queue) create() (string, error) {
	all, err := q.Mapper.List(q.own)
	for n := 1; err == nil; n++ {
		name := fmt.Sprint(q.own, n)
		if i := slices.IndexFunc(all, func(d devmapper.Device) bool { return d.Name == name }); i < 0 {
			return name, q.Mapper.Create(name)
		} else if all[i].Target == "" {
			return name, nil
		}
	}
	return "", err
}

// follow gives the device the present namespace, with its size.
func (q queue) follow(ctx context.Context, st *layer.State) error {
	d := st.Queue
	want, err := q.table(ctx, st)
	if err != nil {
		return err
	}
	offer := q.localOffer(want)
	if withoutLocal(d) != want || q.shouldSwitchLocal(ctx, st, offer) {
		err = q.Holding(ctx, st.Namespace, func() error { return q.loadWithLocal(ctx, d.Name, want, offer) })
	} else if d.Target == devmapper.Multipath {
		err = q.reinstate(ctx, st)
	}
	if err != nil {
		return err
	}
	all, err := q.Mapper.List(d.Name)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(all, func(now devmapper.Device) bool { return now.Name == d.Name && withoutLocal(now) == want })
	if i < 0 {
		return fmt.Errorf("%w: %s does not have the table %+v: %+v", initiator.ErrChanged, d.Name, want, all)
	}
	st.Queue, st.Device = all[i], st.Over(all[i])
	q.tune(st)
	return nil
}

// table is the one that the device should have now, without its local path.
func (q queue) table(ctx context.Context, st *layer.State) (devmapper.Table, error) {
	d, want := st.Queue, devmapper.Table{Target: devmapper.Linear, Backing: st.Namespace.Number, Size: st.Namespace.Size}
	if !d.Works() {
		if q.waits {
			want.Target = devmapper.Multipath
		}
		return want, nil
	}
	want.Target = d.Target
	if q.mustWait {
		want.Target = devmapper.Multipath
	}
	if st.Namespace.Is(d.Backing) {
		want.Backing = d.Backing // without native multipath each path has a device
		return want, nil
	}
	return want, q.mayResume(ctx, d)
}

// suspending lets an earlier such call about the device end first, which would otherwise undo this one.
func (q queue) suspending(ctx context.Context, name string, call func() error) error {
	key := "change " + name
	if err := q.calls.Await(ctx, key); err != nil {
		return err
	}
	return q.calls.Do(ctx, key, call)
}

func (q queue) load(ctx context.Context, name string, t devmapper.Table) error {
	return q.suspending(ctx, name, func() error { return q.Mapper.Load(name, t) })
}

// park is for a device whose namespace is gone or idle. Otherwise it could wait for requests there,
// and a kill during that wait would leave the device without queueing.
func (q queue) park(ctx context.Context, d devmapper.Device) error {
	if !q.parks || !d.Spins() {
		return nil
	}
	return q.suspending(ctx, d.Name, func() error { return q.Mapper.Park(d.Name) })
}

func (q queue) expand(ctx context.Context, st *layer.State) error {
	if st.Queue.Name == "" {
		return nil
	}
	return q.follow(ctx, st)
}

func (q queue) down(ctx context.Context) error {
	q.retries.Delete(q.all)
	q.localSwitches.Delete(q.all)
	q.tuned.Delete(q.all)
	all, err := q.Mapper.List(q.all)
	if err != nil {
		return err
	}
	for _, d := range all {
		if d.Works() {
			if err := q.load(ctx, d.Name, devmapper.Table{Target: devmapper.Dead, Size: d.Size}); err != nil {
				return err
			}
		}
	}
	return nil
}

// release removes the devices that have ended.
func (q queue) release(shown layer.Shown) error {
	all, err := q.Mapper.List(q.all)
	if err != nil {
		return err
	}
	for _, d := range all {
		if !d.Works() && !shown(d.Node()) {
			if err := q.Mapper.Remove(d.Name); err != nil {
				return err
			}
		}
	}
	return nil
}
