package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Up creates the device of a volume that this node holds by that ID. While the volume has too few Current replicas for
// writing it returns ErrAway, and Repair rebuilds them.
func (m *Mirrors) Up(ctx context.Context, h handle.Handle, holder string, params initiator.Params) error {
	return m.node.volumes.with(ctx, h, func(v *volume) error {
		if v.isOpenFor(holder) {
			if _, err := v.repair(ctx, gate.Whole); err != nil {
				return err
			}
		}
		if !v.isOpenFor(holder) { // the repair may have taken it down
			if err := (opening{v: v, holder: holder, params: params}).forPods(ctx); err != nil {
				return err
			}
		}
		return checkServes(v.file.Load())
	})
}

func (v *volume) isOpenFor(holder string) bool {
	s := v.file.Load()
	return s.Open() && s.Holder == holder
}

// opening gives a volume its first members.
type opening struct {
	v      *volume
	holder string
	params initiator.Params
	// front names a device that pods use already, and that becomes the gate. It is usually empty.
	front string
	// lostCaches is Succession.LostCaches if the front is that of a second node, and nil otherwise.
	lostCaches *int32
}

// forPods opens the volume, and creates its devices.
func (op opening) forPods(ctx context.Context) error {
	if err := retryChanges(func() error { return op.run(ctx) }); err != nil {
		return err
	}
	return op.v.converge(ctx)
}

// run connects the Current replicas, records which of them get the writes, and only then makes those the members.
func (op opening) run(ctx context.Context) error {
	v := op.v
	o, reached, err := op.connect(ctx)
	if err != nil {
		return err
	}
	var intact map[string]record.Absence
	if op.front == "" {
		intact = policy.IntactBeside(o, reached)
	} else if err := op.fitFront(ctx, reached[0], o.Status.Size); err != nil {
		return err
	}
	members, err := op.recordMembers(ctx, o, reached)
	if err != nil {
		return err
	}
	return v.file.Change(func(s *record.State) {
		s.Unused = slices.DeleteFunc(s.Unused, func(leg record.Leg) bool { return record.Has(members, leg.Name) })
		s.Members = members
		s.Generation = 1
		s.Size = o.Status.Size
		s.Front = op.front
		s.Complete = policy.Complete(o, members)
		s.SectorSize = int(v1alpha1.SectorSizeOf(o))
		s.Absent = intact
		s.Recovered = policy.RecoveredBeside(o, members, reached)
		s.Uncounted = new(int64(0)) // a new gate counts from its first write on
	})
}

// recordMembers chooses the members, and records that the other replicas are Stale. A volume that is only read keeps its
// replicas as they are.
func (op opening) recordMembers(ctx context.Context, o *v1alpha1.VolumeMirror, reached []record.Leg) ([]record.Leg, error) {
	recovers := policy.MustRecover(o) && policy.CheckRecovery(o, reached) == nil
	if !o.Status.Holder.Published && !recovers {
		return reached, nil
	}
	members := policy.FirstMembers(o, reached)
	policy.CountLostCache(o, members)
	if op.lostCaches != nil && *op.lostCaches != o.Status.LostCaches {
		if len(reached) < len(o.Status.In(v1alpha1.ReplicaCurrent)) {
			return nil, fmt.Errorf("%w: only a replica that cannot be reached may have kept its write cache", ErrAway)
		}
		return nil, ErrLostWrites
	}
	policy.MarkOpen(&o.Status, members, reached, time.Now())
	if recovers {
		if err := op.flush(ctx, members[0]); err != nil {
			return nil, err
		}
		policy.MarkRecovered(&o.Status)
	}
	return members, op.v.node.Objects.Update(ctx, o)
}

// flush makes the writes durable that a replica has got from the last holder.
func (op opening) flush(ctx context.Context, leg record.Leg) error {
	n := op.v.node
	ctx, cancel := context.WithTimeout(ctx, n.Timeout)
	defer cancel()
	link, err := legs.Require(n.Links, leg)
	if err := cmp.Or(err, link.Away); err != nil {
		return err
	}
	return disk.Use(ctx, n.Disks, link.Disk, disk.Disk.Sync)
}

// connect returns the object as it is after the replicas were connected, and the legs that are up and still Current in it.
func (op opening) connect(ctx context.Context) (*v1alpha1.VolumeMirror, []record.Leg, error) {
	v := op.v
	if err := op.reset(ctx); err != nil {
		return nil, nil, err
	}
	reached, err := legs.Connect(ctx, v.node.Links, v.file.Load().Unused, v.node.Timeout)
	if len(reached) == 0 {
		return nil, nil, errors.Join(fmt.Errorf("%w: no current replica can be reached", ErrAway), err)
	}
	if err != nil {
		v.log.Error(err, "a replica cannot be reached")
	}
	o, err := v.get(ctx, op.holder)
	if err != nil {
		return nil, nil, err
	}
	reached = slices.DeleteFunc(reached, func(leg record.Leg) bool { return !policy.IsAttachedAs(o, leg, v1alpha1.ReplicaCurrent) })
	if len(reached) == 0 {
		return nil, nil, fmt.Errorf("%w: the current replicas have just changed", ErrAway)
	}
	return o, policy.NearestFirst(reached, v.node.NodeID), nil
}

// reset takes down what an earlier state has left, and saves a state whose unused legs are those to connect. So they are
// disconnected even if the plugin is killed.
func (op opening) reset(ctx context.Context) error {
	v := op.v
	o, err := v.get(ctx, op.holder)
	if err != nil {
		return err
	}
	// ControllerPublishVolume has waited for this, unless the node was attached as the second one.
	if o.GetAccessMode() == v1alpha1.ReadWriteMany && !policy.IsAdmitted(o) {
		return fmt.Errorf("%w: this node is not admitted to the replicas yet", ErrAway)
	}
	s := &record.State{
		Volume: v.handle.String(), Holder: op.holder, Published: o.Status.Holder.Published, Params: op.params.WithoutTimeouts(),
		MinCurrent: int(o.Spec.MinCurrentReplicas),
	}
	if !op.params.WaitsForever() {
		s.ClassParams = &op.params
	}
	s.Unused, err = op.currentLegs(ctx, o)
	if err != nil {
		return err
	}
	if !isUnfinishedOpening(v.file.Load(), o) {
		if err := v.down(ctx); err != nil {
			return err
		}
	}
	s.Top, err = v.node.devices.FreeName(v.handle.UID, op.holder)
	if err != nil {
		return err
	}
	return v.file.Save(s)
}

// isUnfinishedOpening reports whether a state, which may be nil, is from an earlier attempt whose connections can all be kept.
func isUnfinishedOpening(s *record.State, o *v1alpha1.VolumeMirror) bool {
	unwanted := func(leg record.Leg) bool { return !policy.IsAttachedAs(o, leg, v1alpha1.ReplicaCurrent) }
	return s != nil && s.Generation == 0 && !slices.ContainsFunc(s.Unused, unwanted)
}

// currentLegs returns the legs of the Current replicas to which this node is admitted.
func (op opening) currentLegs(ctx context.Context, o *v1alpha1.VolumeMirror) (all []record.Leg, _ error) {
	for _, r := range o.Status.In(v1alpha1.ReplicaCurrent) {
		if other := op.otherUser(r.Name); other != nil {
			return nil, fmt.Errorf("%w: replica %s is still connected for volume %s", ErrAway, r.Name, other.handle.Name)
		}
		if !r.Granted {
			continue
		}
		leg, err := op.v.node.Objects.Leg(ctx, o, r)
		if err != nil {
			return nil, err
		}
		leg.Params = op.params.WithoutTimeouts()
		all = append(all, leg)
	}
	return all, nil
}

// otherUser returns another volume that has a replica as a leg and will disconnect it, or nil. That is the source of a clone.
func (op opening) otherUser(replica string) *volume {
	for _, other := range op.v.node.volumes.list() {
		if s := other.file.Load(); other != op.v && s != nil && record.Has(s.Legs(), replica) {
			return other
		}
	}
	return nil
}
