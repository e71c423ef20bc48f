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
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// A replica is given up in this order:
//
//  1. policy decides which members stay (decide).
//  2. One of those must answer a read (awaitAnswer).
//  3. The object records the replica as Stale (recordStale). Until then its queue holds up every write.
//  4. The gate's counters are cleared, and the file gets a new generation without the replica (saveNext).
//  5. gate.Layout.Converge points the replica's queue at that of a member, which releases all I/O.
//
// A replica that is asked to leave goes the same way. With fewer members than the volume demands, step 5 is left
// out, and writes go on waiting.

// failover is one change of the members. It also takes in a rebuilt replica, and ends a rebuild that cannot go on.
type failover struct {
	v      *volume
	object *v1alpha1.VolumeMirror
	// next becomes the state.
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

// chooseMembers does the steps 1 to 4. It changes nothing if the members and the rebuild can go on as they are.
func (r *reconcile) chooseMembers(ctx context.Context, o *v1alpha1.VolumeMirror) error {
	f := &failover{v: r.v, object: o, next: r.v.file.Load().Clone()}
	candidates, err := f.candidates(r.members, r.devices)
	if err != nil {
		return err
	}
	if err := f.decide(ctx, r, candidates); err != nil {
		return err
	}
	lostAll := len(f.decision.Keep) == 0
	lostSourceOfJob := !f.next.Published && len(f.decision.Keep) < len(candidates)
	if lostAll || lostSourceOfJob {
		return unusableError(f.decision.Failure)
	}
	f.abort = f.abortOfRebuild()
	if err := f.recordStale(ctx); err != nil {
		return err
	}
	return f.saveNext(ctx, r.devices.Gate(f.next))
}

// candidates returns the members, and with them the rebuilt replica if the object has that as Current.
func (f *failover) candidates(members []policy.Member, devices gate.Devices) (_ []policy.Member, err error) {
	if f.next.Joining == nil {
		return members, nil
	}
	f.joiner, err = f.v.observeLeg(f.next.Joining.Leg, devices)
	if err != nil || !policy.IsCurrent(f.object, f.joiner.Leg) {
		return members, err
	}
	f.promoted = true
	f.next.Joining = nil
	delete(f.next.Absent, f.joiner.Leg.UID)
	return append(slices.Clone(members), f.joiner), nil
}

// decide sets f.decision, and returns nil only if it is safe to record it.
func (f *failover) decide(ctx context.Context, r *reconcile, candidates []policy.Member) error {
	n := f.v.node
	if mirror, found := r.devices.Unjudged(f.next); found {
		reader, err := n.devices.FindReader(ctx, mirror, candidates)
		f.diverged = true
		f.next.Judged = append(f.next.Judged, mirror.Name)
		f.decision = policy.DecideDiverged(f.object, candidates, reader)
		return err
	}
	if n.goingDown.Load() && f.next.Published && len(f.next.Members) > f.next.MinCurrent {
		f.decision = policy.Decide(f.object, f.markSilent(ctx, candidates), n.NodeID)
	} else {
		f.decision = policy.Decide(f.object, candidates, "")
	}
	if !f.next.Published || len(f.decision.Keep) == 0 || !f.decision.DropsUsable(f.object) {
		return nil
	}
	if err := r.whileUnchanged(ctx, f.awaitAnswer); err != nil {
		return err
	}
	onlyLeaving := !slices.ContainsFunc(candidates, policy.Member.Troubled) && !n.goingDown.Load()
	if onlyLeaving {
		if err := f.stopIOToLeaving(ctx); err != nil {
			return err
		}
	}
	return f.checkNotDiverged()
}

// markSilent is for a node that goes down, and has no time to wait for a keep-alive. Members that do not answer soon
// count as away, provided that another member does answer.
func (f *failover) markSilent(ctx context.Context, members []policy.Member) []policy.Member {
	ctx, cancel := context.WithTimeout(ctx, f.v.node.Timeout/4)
	defer cancel()
	marked := slices.Clone(members)
	_ = async.ForEach(marked, func(m *policy.Member) error {
		m.Away = cmp.Or(m.Away, f.v.node.Links.Probe(ctx, m.Leg))
		return nil
	})
	if slices.ContainsFunc(marked, policy.Member.Reachable) {
		return marked
	}
	return members
}

// awaitAnswer returns nil when one of the members that stay has served a read. A link looks well for seconds after it
// was lost. If all links are lost, no replica may be given up, since whichever returns first has all writes.
func (f *failover) awaitAnswer(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, f.v.node.Timeout)
	defer cancel()
	began := time.Now()
	if err := legs.AwaitAnswer(ctx, f.v.node.Links, f.decision.Keep); err != nil {
		return errors.Join(fmt.Errorf("%w: none is given up before another one has answered", ErrAway), err)
	}
	if excused := f.v.pace.Excuse(time.Since(began)); excused {
		return legs.ErrChanged // the member that stays is no faster than the one that was found slow
	}
	return nil
}

func (f *failover) stopIOToLeaving(ctx context.Context) error {
	gateDevice, err := f.v.node.devices.Device(f.next.GateName())
	if err != nil {
		return err
	}
	return f.v.gate.StopIOTo(ctx, gateDevice, f.decision.Drop)
}

// checkNotDiverged looks at the devices once more. After a failed flush, a member that is about to go may be the only
// one with all writes.
func (f *failover) checkNotDiverged() error {
	devices, err := f.v.node.devices.Devices(f.next)
	if _, diverged := devices.Unjudged(f.next); err == nil && diverged {
		return legs.ErrChanged
	}
	return err
}

// beginsGeneration reports whether the members need a new dm-mirror.
func (f *failover) beginsGeneration() bool {
	membersChange := f.promoted || f.diverged || len(f.decision.Drop) > 0
	return membersChange || f.decision.NewMirror && f.next.Serves()
}

func (f *failover) abortOfRebuild() *policy.Abort {
	if f.next.Joining == nil {
		return nil
	}
	return policy.AbortOf(f.object, policy.Rebuild{
		Joining: *f.next.Joining, Joiner: f.joiner, JobError: f.v.jobs.current().failure(),
		MembersChange: f.beginsGeneration(), Diverged: f.diverged, GoingDown: f.v.node.goingDown.Load(),
	})
}

// recordStale writes the object if it has a replica as Current or Syncing that is given up. For an aborted rebuild, that
// write also keeps a promotion from landing whose answer was lost.
func (f *failover) recordStale(ctx context.Context) error {
	v, o := f.v, f.object
	givenUp := f.markGivenUp()
	aborts := f.abort != nil && policy.Is(o, f.next.Joining.Leg, v1alpha1.ReplicaSyncing)
	if aborts {
		r := o.Status.Replica(f.next.Joining.Name)
		f.abort.Mark(r, time.Now())
		v.log.Info("a rebuild has ended early", "replica", r.Name, "reason", r.Message)
	}
	if len(givenUp) == 0 && !aborts {
		return nil
	}
	f.invalidateCheckpoint()
	return v.spans.RecordStale(v.file.Load(), o, givenUp, func() error { return v.node.Objects.Update(ctx, o) })
}

// markGivenUp makes each Current replica Stale that is not kept. A volume without pods gets no writes, so its replicas stay as they are.
func (f *failover) markGivenUp() (givenUp []*v1alpha1.Replica) {
	if !f.next.Published {
		return nil
	}
	for _, r := range f.object.Status.In(v1alpha1.ReplicaCurrent) {
		if record.Has(f.decision.Keep, r.Name) {
			continue
		}
		reason := f.decision.Reasons[r.Name]
		f.v.log.Info("giving up a replica", "replica", r.Name, "reason", reason)
		r.Set(v1alpha1.ReplicaStale, "node "+f.v.node.NodeID+" gave it up: "+reason, time.Now())
		givenUp = append(givenUp, r)
	}
	return givenUp
}

// invalidateCheckpoint takes the replicas out of the checkpoint that have had errors. Only a whole comparison finds all
// that a failing drive has lost.
func (f *failover) invalidateCheckpoint() {
	checkpoint := f.object.Status.Checkpoint
	for _, m := range f.decision.Drop {
		if len(f.next.Judged) > 0 || m.Absence().Health != devmapper.Healthy {
			policy.Invalidate(checkpoint, m.Leg.Name)
		}
	}
	if f.abort != nil && f.abort.Failure != nil && f.next.Joining.Connected {
		policy.Invalidate(checkpoint, f.next.Joining.Name)
	}
}

// saveNext saves the state that follows from the decision, unless that is the present one.
func (f *failover) saveNext(ctx context.Context, gateDevice devmapper.Device) error {
	s := f.next
	newGeneration, complete := f.beginsGeneration(), policy.Complete(f.object, f.decision.Keep)
	if !newGeneration && f.abort == nil && complete == s.Complete {
		return nil
	}
	if f.abort != nil || f.promoted {
		if err := f.v.jobs.stop(ctx); err != nil {
			return err
		}
	}
	if f.abort != nil {
		f.dropJoiner(gateDevice)
	}
	s.Complete = complete
	if newGeneration {
		s.Generation++
		s.Members = policy.NearestFirst(f.decision.Keep, f.v.node.NodeID)
		f.dropMembers(gateDevice)
	}
	if f.diverged {
		s.Absent = nil // the absent replicas lack writes from before the counters were cleared
	}
	return f.v.file.Save(s)
}

// dropMembers moves the members that are given up to the dropped legs. The gate's counters show from now on what they
// lack: a write is counted when it ends, and so far no write has ended without them.
func (f *failover) dropMembers(gateDevice devmapper.Device) {
	s := f.next
	maps.DeleteFunc(s.Absent, func(uid string, _ record.Absence) bool {
		return !slices.ContainsFunc(f.object.Status.Replicas, func(r v1alpha1.Replica) bool { return string(r.UID) == uid })
	})
	if len(f.decision.Drop) == 0 {
		return
	}
	counted := f.countFromNow(gateDevice)
	for _, m := range f.decision.Drop {
		m.Leg.Hangs = f.v.pace.GiveUp(m.Leg)
		s.Dropped = append(s.Dropped, m.Leg)
		if counted {
			s.Absent[m.Leg.UID] = m.Absence()
		}
	}
}

// dropJoiner ends the rebuild, and notes what the next rebuild need not copy again.
func (f *failover) dropJoiner(gateDevice devmapper.Device) {
	s, leg := f.next, f.joiner.Leg
	s.Intact = nil
	absence, better := policy.AbsenceOfJoiner(s, f.joiner)
	if absence.Health != devmapper.Healthy {
		delete(s.Absent, leg.UID)
	} else if better {
		if counted := f.countFromNow(gateDevice); counted {
			s.Absent[leg.UID] = absence
		}
	}
	s.Joining.Hangs = f.v.pace.GiveUp(leg)
	s.EndJoin()
}

// countFromNow clears the gate's counters, unless a replica that is absent already needs them.
func (f *failover) countFromNow(gateDevice devmapper.Device) (counted bool) {
	s := f.next
	if len(s.Absent) > 0 {
		return true
	}
	s.Absent = map[string]record.Absence{}
	return gateDevice.Size == s.Size && f.v.node.Mapper.ClearWrites(gateDevice) == nil
}
