package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// A failover gives up a replica in this order. The replica's queue holds up every write until step 5.
//
//  1. policy decides which members stay (decide).
//  2. One of the members that stay must answer a read (awaitAnswer).
//  3. The object records the replica as Stale (recordStale). The manager then deletes the replica's attachment, which
//     fences this node on that replica. The failover does not wait for that fence.
//  4. The gate begins to count the writes that the replica misses, and a new generation without it is saved (saveNext).
//  5. gate.Layout.Converge disconnects the replica and points its queue at a member's queue, which releases all I/O.
//
// A replica that is asked to leave goes the same way. With fewer members than State.MinCurrent, step 5 only disconnects
// the replica, and writes wait until a rebuild has ended.

// memberChange is one change of the members: it gives up replicas, takes in a rebuilt one, and ends a rebuild that cannot go on.
type memberChange struct {
	v      *volume
	object *v1alpha1.VolumeMirror
	// next is a copy of the volume's state. The steps modify it, and saveNext saves it.
	next     *record.State
	decision policy.Decision
	// joiner is the observed leg of next.Joining, if there is one.
	joiner policy.Member
	// promoted is true if the object has the rebuilt replica as Current, so that it becomes a member.
	promoted bool
	// diverged is true if a leg has failed a flush.
	diverged bool
	// abort is nil unless a rebuild ends early.
	abort *policy.Abort
}

// changeMembers does the steps 1 to 4 of a failover. It also makes a rebuilt replica a member once the object has that
// replica as Current. It changes nothing if the members and the rebuild can go on as they are.
func (r *reconcile) changeMembers(ctx context.Context, o *v1alpha1.VolumeMirror) error {
	c := &memberChange{v: r.v, object: o, next: r.v.file.Load().Clone()}
	if c.next.Joining != nil {
		var err error
		c.joiner, err = r.v.observeLeg(c.next.Joining.Leg, r.devices)
		if err != nil {
			return err
		}
		c.promoted = policy.IsCurrent(o, c.joiner.Leg)
	}
	candidates := r.members
	if c.promoted {
		candidates = append(slices.Clone(r.members), c.joiner)
		c.next.Joining = nil
		delete(c.next.Absent, c.joiner.Leg.UID)
	}
	if err := c.decide(ctx, r, candidates); err != nil {
		return err
	}
	lostAll := len(c.decision.Keep) == 0
	lostSourceOfJob := !c.next.Published && len(c.decision.Keep) < len(candidates)
	if lostAll || lostSourceOfJob {
		return unusableError(c.decision.WhyIfUnusable)
	}
	c.abort = c.abortOfRebuild()
	if err := c.recordStale(ctx); err != nil {
		return err
	}
	return c.saveNext(ctx, r.devices.Gate(c.next))
}

// decide sets c.decision, and returns nil only if it is safe to record that decision. If a dm-mirror has diverged, decide
// also sets c.diverged and adds the dm-mirror to c.next.Judged. If members only leave, decide closes the gate.
func (c *memberChange) decide(ctx context.Context, r *reconcile, candidates []policy.Member) error {
	n := c.v.node
	if mirror, found := r.devices.Unjudged(c.next); found {
		reader, err := n.devices.FindReader(ctx, mirror, candidates)
		c.diverged = true
		c.next.Judged = append(c.next.Judged, mirror.Name)
		c.decision = policy.DecideDiverged(c.object, candidates, reader)
		return err
	}
	if n.goingDown.Load() && c.next.Published && len(c.next.Members) > c.next.MinCurrent {
		c.decision = policy.Decide(c.object, c.markSilent(ctx, candidates), n.NodeID)
	} else {
		c.decision = policy.Decide(c.object, candidates, "")
	}
	if !c.next.Published || len(c.decision.Keep) == 0 || !c.decision.DropsUsable(c.object) {
		return nil
	}
	observed := candidates
	if c.next.Joining != nil {
		observed = append(slices.Clone(candidates), c.joiner)
	}
	if err := r.whileUnchanged(ctx, observed, c.awaitAnswer); err != nil {
		return err
	}
	onlyLeaving := !slices.ContainsFunc(candidates, policy.Member.Troubled) && !n.goingDown.Load()
	if onlyLeaving {
		if err := c.stopIOToLeaving(ctx); err != nil {
			return err
		}
	}
	return c.checkNotDiverged()
}

// markSilent is for a node that goes down, and has no time to wait for a keep-alive. Members that do not answer soon
// count as away, provided that another member does answer.
func (c *memberChange) markSilent(ctx context.Context, members []policy.Member) []policy.Member {
	ctx, cancel := context.WithTimeout(ctx, c.v.node.Timeout/4)
	defer cancel()
	marked := slices.Clone(members)
	_ = async.ForEach(marked, func(m *policy.Member) error {
		m.Away = cmp.Or(m.Away, c.v.node.Links.Probe(ctx, m.Leg))
		return nil
	})
	if slices.ContainsFunc(marked, policy.Member.Reachable) {
		return marked
	}
	return members
}

// awaitAnswer returns nil when one of the members that stay has served a read. A link looks well for seconds after it
// was lost. If all links are lost, no replica may be given up, since whichever returns first has all writes.
func (c *memberChange) awaitAnswer(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, c.v.node.Timeout)
	defer cancel()
	began := time.Now()
	if err := legs.AwaitAnswer(ctx, c.v.node.Links, c.decision.Keep); err != nil {
		return errors.Join(fmt.Errorf("%w: none is given up before another one has answered", ErrAway), err)
	}
	withdrawn := c.v.pace.WithdrawDiagnoses(time.Since(began))
	if withdrawn {
		return legs.ErrChanged // the member that stays is no faster than the one that was found slow
	}
	return nil
}

func (c *memberChange) stopIOToLeaving(ctx context.Context) error {
	gateDevice, err := c.v.node.devices.Device(c.next.GateName())
	if err != nil {
		return err
	}
	return c.v.gate.StopIOTo(ctx, gateDevice, c.decision.Drop)
}

// checkNotDiverged looks at the devices once more. After a failed flush, a member that is about to go may be the only
// one with all writes.
func (c *memberChange) checkNotDiverged() error {
	devices, err := c.v.node.devices.Devices(c.next)
	if _, diverged := devices.Unjudged(c.next); err == nil && diverged {
		return legs.ErrChanged
	}
	return err
}

// beginsGeneration reports whether the members need a new dm-mirror.
func (c *memberChange) beginsGeneration() bool {
	membersChange := c.promoted || c.diverged || len(c.decision.Drop) > 0
	return membersChange || (c.decision.NewMirror && c.next.Serves())
}

func (c *memberChange) abortOfRebuild() *policy.Abort {
	if c.next.Joining == nil {
		return nil
	}
	return policy.AbortOf(c.object, policy.Rebuild{
		Joining: *c.next.Joining, Joiner: c.joiner, JobError: c.v.jobs.current().failure(),
		MembersChange: c.beginsGeneration(), Diverged: c.diverged, GoingDown: c.v.node.goingDown.Load(),
	})
}

// recordStale makes the replicas Stale that are given up or whose rebuild is aborted, and writes the object if there are any.
// An earlier request to promote the rebuilt replica may have timed out and still be on its way. After this write, that
// request fails with a conflict.
func (c *memberChange) recordStale(ctx context.Context) error {
	v, o := c.v, c.object
	givenUp := c.markGivenUp()
	aborts := c.abort != nil && policy.IsAttachedAs(o, c.next.Joining.Leg, v1alpha1.ReplicaSyncing)
	if aborts {
		r := o.Status.Replica(c.next.Joining.Name)
		c.abort.Mark(r, time.Now())
		v.log.Info("a rebuild has ended early", "replica", r.Name, "reason", r.Message)
	}
	if len(givenUp) == 0 && !aborts {
		return nil
	}
	c.invalidateCheckpoint()
	return v.spans.RecordStale(v.file.Load(), o, givenUp, func() error { return v.node.Objects.Update(ctx, o) })
}

// markGivenUp makes each Current replica Stale that is not kept. A volume without pods gets no writes, so its replicas stay as they are.
func (c *memberChange) markGivenUp() (givenUp []*v1alpha1.Replica) {
	if !c.next.Published {
		return nil
	}
	for _, r := range c.object.Status.In(v1alpha1.ReplicaCurrent) {
		if record.Has(c.decision.Keep, r.Name) {
			continue
		}
		reason := c.decision.Reasons[r.Name]
		c.v.log.Info("giving up a replica", "replica", r.Name, "reason", reason)
		r.Set(v1alpha1.ReplicaStale, "node "+c.v.node.NodeID+" gave it up: "+reason, time.Now())
		givenUp = append(givenUp, r)
	}
	return givenUp
}

// invalidateCheckpoint takes the replicas out of the checkpoint that have had errors. Only a whole comparison finds all
// that a failing drive has lost.
func (c *memberChange) invalidateCheckpoint() {
	checkpoint := c.object.Status.Checkpoint
	for _, m := range c.decision.Drop {
		if len(c.next.Judged) > 0 || m.Absence().Health != devmapper.Healthy {
			policy.Invalidate(checkpoint, m.Leg.Name)
		}
	}
	if c.abort != nil && c.abort.Failure != nil && c.next.Joining.Connected {
		policy.Invalidate(checkpoint, c.next.Joining.Name)
	}
}

// saveNext saves the state that follows from the decision, unless that is the present one.
func (c *memberChange) saveNext(ctx context.Context, gateDevice devmapper.Device) error {
	s := c.next
	newGeneration, complete := c.beginsGeneration(), policy.Complete(c.object, c.decision.Keep)
	if !newGeneration && c.abort == nil && complete == s.Complete {
		return nil
	}
	if c.abort != nil || c.promoted {
		if err := c.v.jobs.stop(ctx); err != nil {
			return err
		}
	}
	if c.abort != nil {
		c.dropJoiner(gateDevice)
	}
	s.Complete = complete
	if newGeneration {
		s.Generation++
		s.Members = policy.NearestFirst(c.decision.Keep, c.v.node.NodeID)
		c.dropMembers(gateDevice)
	}
	if c.diverged {
		s.Absent = nil // the absent replicas lack writes from before the counters were cleared
	}
	return c.v.file.Save(s)
}

// dropMembers adds the members that are given up to State.Dropped, and may clear the gate's counters. The counters then
// cover all that those replicas lack: a write is counted when it ends, and so far no write has ended without them.
func (c *memberChange) dropMembers(gateDevice devmapper.Device) {
	s := c.next
	maps.DeleteFunc(s.Absent, func(uid string, _ record.Absence) bool {
		return !slices.ContainsFunc(c.object.Status.Replicas, func(r v1alpha1.Replica) bool { return string(r.UID) == uid })
	})
	if len(c.decision.Drop) == 0 {
		return
	}
	counted := c.ensureCounting(gateDevice)
	for _, m := range c.decision.Drop {
		m.Leg.TooSlow = c.v.pace.SuspectIfSlow(m.Leg)
		s.Dropped = append(s.Dropped, m.Leg)
		if counted {
			s.Absent[m.Leg.UID] = m.Absence()
		}
	}
}

// dropJoiner ends the rebuild, and notes what the next rebuild need not copy again.
func (c *memberChange) dropJoiner(gateDevice devmapper.Device) {
	s, leg := c.next, c.joiner.Leg
	absence, helps := policy.AbsenceOfJoiner(s, c.joiner)
	if absence.Health != devmapper.Healthy {
		delete(s.Absent, leg.UID)
	} else if helps {
		counted := c.ensureCounting(gateDevice)
		if counted {
			s.Absent[leg.UID] = absence
		}
	}
	s.Joining.TooSlow = c.v.pace.SuspectIfSlow(leg)
	s.EndJoin()
}

// ensureCounting makes the gate count for State.Absent, and reports whether it does. It clears the counters, unless they
// already count for a replica that is absent.
func (c *memberChange) ensureCounting(gateDevice devmapper.Device) (counted bool) {
	s := c.next
	if len(s.Absent) > 0 {
		return true
	}
	if gateDevice.Size != s.Size {
		return false
	}
	uncounted, err := c.v.node.Mapper.ClearWrites(gateDevice, *cmp.Or(s.Uncounted, new(int64)))
	if err != nil {
		return false
	}
	s.Absent = map[string]record.Absence{}
	s.Uncounted = &uncounted
	return true
}
