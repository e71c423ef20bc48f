package stack

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/step"
)

// queue is a device of the device mapper that outlives the namespace. The kernel removes a namespace when
// a target says "do not retry", which a target also does after a second outage in the middle of a reconnect.
// For a class that waits for ever, the device then queues I/O until it has a new namespace.
//
// A device belongs to one attachment. One that has ended has the target Dead for good, so its queue never lands.
type queue struct{ *Stack }

// A device is named <queuePrefix><volume UID>-<attachment ID>-<number>.
const queuePrefix = "distort-queue-"

func (v Volume) queuePrefix() string {
	if v.origin {
		return queuePrefix + "origin-" + v.UID + "-" // the front may have the usual name
	}
	return queuePrefix + v.UID + "-"
}

func (v Volume) queuePrefixOf(attachmentID string) string {
	return v.queuePrefix() + attachmentID + "-"
}

// list returns the volume's devices. A replica may have two legs, one that was given up and one that is rebuilt.
func (q queue) list() ([]devmapper.Device, error) {
	if q.leg {
		return q.Mapper.List(q.queuePrefixOf(q.record.AttachmentID))
	}
	return q.Mapper.List(q.queuePrefix())
}

func (q queue) observe(st *State) error {
	all, err := q.list()
	if err != nil {
		return err
	}
	i := slices.IndexFunc(all, devmapper.Device.Works)
	if i < 0 {
		st.failIfEnded(all)
		return nil
	}
	d := all[i]
	if q.found && !q.record.Params.WaitsForever() && !st.has(d.Backing) {
		st.fail("its connection was given up, since its class does not wait for ever")
		return nil
	}
	st.queue, st.blocks = d, append(st.blocks, initiator.Block{Name: d.Node(), Number: d.Number})
	switch {
	case st.namespace.Name == "": // the layer below has said why
	case !st.namespace.Is(d.Backing):
		st.away("Reconnecting", errorf(ErrAway, "%s has lost its namespace, and does not have the new one yet", d.Node()))
	case d.FailedPaths == devmapper.Paths:
		st.away("TargetError", errorf(ErrAway, "%s queues I/O since the target has answered with errors", d.Node()))
	default:
		st.Device = st.over(d)
	}
	return nil
}

// failIfEnded is for a stack none of whose queues works.
func (st *State) failIfEnded(queues []devmapper.Device) {
	if len(st.blocks) == 0 && slices.ContainsFunc(queues, func(d devmapper.Device) bool { return d.Target == devmapper.Dead }) {
		st.fail("it was disconnected")
	}
}

func (st *State) over(d devmapper.Device) initiator.Device {
	return initiator.Device{Identity: st.namespace.Identity, Name: d.Node(), Path: d.Path, Number: d.Number, Size: d.Size}
}

func (q queue) up(ctx context.Context, st *State) (err error) {
	ctx, end := step.Begin(ctx, "map the device")
	defer func() { end(err) }()
	if st.queue.Name == "" {
		if wanted, err := q.wanted(); err != nil || !wanted {
			return err
		}
		if st.queue.Name, err = q.create(); err != nil {
			return err
		}
	}
	return q.follow(ctx, st)
}

// wanted is false where the namespace itself is in use. It stays so until the volume is unstaged.
func (q queue) wanted() (bool, error) {
	if q.leg || !q.Queue {
		return q.leg, nil
	}
	st, err := q.Observe()
	if err != nil {
		return false, err
	}
	users, err := q.users(st, "")
	return len(users) == 0 && !st.encrypted, err
}

// create takes the first name that no ended device has. One that a killed process left without a table serves.
func (q queue) create() (string, error) {
	prefix := q.queuePrefixOf(q.record.AttachmentID)
	all, err := q.Mapper.List(prefix)
	for n := 1; err == nil; n++ {
		name := fmt.Sprint(prefix, n)
		if i := slices.IndexFunc(all, func(d devmapper.Device) bool { return d.Name == name }); i < 0 {
			return name, q.Mapper.Create(name)
		} else if all[i].Target == "" {
			return name, nil
		}
	}
	return "", err
}

// follow gives the device the present namespace, with its size.
func (q queue) follow(ctx context.Context, st *State) error {
	d := st.queue
	want, err := q.table(ctx, st)
	if err != nil {
		return err
	}
	if d.Table != want {
		err = q.holding(ctx, st.namespace, func() error { return q.load(ctx, d.Name, want) })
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
	i := slices.IndexFunc(all, func(now devmapper.Device) bool { return now.Name == d.Name && now.Table == want })
	if i < 0 {
		return fmt.Errorf("%w: %s does not have the table %+v: %+v", initiator.ErrChanged, d.Name, want, all)
	}
	st.queue, st.Device = all[i], st.over(all[i])
	return nil
}

// table is the one that the device should have now.
func (q queue) table(ctx context.Context, st *State) (devmapper.Table, error) {
	d, want := st.queue, devmapper.Table{Target: devmapper.Linear, Backing: st.namespace.Number, Size: st.namespace.Size}
	if !d.Works() {
		if q.record.Params.WaitsForever() {
			want.Target = devmapper.Multipath
		}
		return want, nil
	}
	want.Target = d.Target
	if st.namespace.Is(d.Backing) {
		want.Backing = d.Backing // without native multipath each path has a device
		return want, nil
	}
	return want, q.checkSameAttachment(ctx, d)
}

// checkSameAttachment proves that a new connection belongs to the attachment whose I/O is queued. A host NQN
// of one attachment proves that by being admitted. The node's own may have been admitted for a later one.
func (q queue) checkSameAttachment(ctx context.Context, d devmapper.Device) error {
	if !q.found || !strings.HasPrefix(d.Name, q.queuePrefixOf(q.record.AttachmentID)) {
		return errorf(ErrConflict, "%s is not known to belong to the present attachment of volume %s", d.Name, q.ID)
	}
	if q.hostNQN(q.record) != identity.HostNQN(q.NodeID) {
		return nil
	}
	if a, known := q.askAttachment(ctx); !known || a.Ended {
		return errorf(ErrAway, "attachment %s of volume %s is not known to be the current one", q.record.AttachmentID, q.ID)
	}
	return nil
}

// load lets an earlier load of the device end first, which would otherwise replace this one.
func (q queue) load(ctx context.Context, name string, t devmapper.Table) error {
	key := "load a table into " + name
	if err := q.calls.Await(ctx, key); err != nil {
		return err
	}
	return q.calls.Do(ctx, key, func() error { return q.Mapper.Load(name, t) })
}

func (q queue) expand(ctx context.Context, st *State, _ int64) error {
	if st.queue.Name == "" {
		return nil
	}
	return q.follow(ctx, st)
}

func (q queue) down(ctx context.Context) error {
	q.retries.Delete(q.queuePrefix())
	all, err := q.list()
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
func (q queue) release(shown func(node string) bool) error {
	all, err := q.list()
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
