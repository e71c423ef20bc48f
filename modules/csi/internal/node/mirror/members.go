package mirror

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// chooseMembers records the replicas that are given up as stale, and only then begins a generation without them.
func (v *volume) chooseMembers(ctx context.Context, o *v1alpha1.VolumeMirror, members []member, all devices) (failure string, err error) {
	s := v.state.Load().clone()
	var joiner member
	if s.Joining != nil {
		if joiner, err = v.observeLeg(s.Joining.Leg, all); err != nil {
			return "", err
		}
	}
	promoted := s.Joining != nil && current(o, joiner.Leg)
	if promoted {
		members, s.Joining = append(slices.Clone(members), joiner), nil
		delete(s.Absent, joiner.UID)
	}
	judged := all.contain(s.unjudged)
	d, err := v.judge(ctx, o, s, members, all)
	if err != nil {
		return "", err
	}
	if len(d.keep) == 0 || !s.Published && len(d.keep) < len(members) {
		return d.failure, nil
	}
	renew := promoted || judged || len(d.drop) > 0 || d.reset && s.serves()
	abort, why := v.joinTrouble(o, s, joiner, renew, judged)
	if err := v.recordStale(ctx, o, s, d, abort, why); err != nil || !renew && !abort && complete(o, d.keep) == s.Complete {
		return "", err
	}
	if abort || promoted {
		if err := v.stopJob(ctx); err != nil {
			return "", err
		}
	}
	if abort {
		v.dropJoiner(s, all[s.top()], joiner)
	}
	if s.Complete = complete(o, d.keep); renew {
		s.Generation, s.Members = s.Generation+1, v.nearestFirst(d.keep)
		v.drop(o, s, all[s.top()], d.drop)
	}
	if judged {
		s.Absent = nil // they lack writes from before the counters were cleared
	}
	return "", v.save(s)
}

// judge decides which members stay. If a mirror has diverged, it notes in s that this was considered.
func (v *volume) judge(ctx context.Context, o *v1alpha1.VolumeMirror, s *state, members []member, all devices) (decision, error) {
	if mirror := all.first(s.unjudged); mirror.Name != "" {
		reader, err := v.reader(ctx, mirror, members)
		s.Judged = append(slices.Clone(s.Judged), mirror.Name)
		return decideDiverged(o, members, reader), err
	}
	candidates := members
	if v.lastResort(s) != "" {
		candidates = v.markSilent(ctx, members)
	}
	d := decide(o, candidates, v.lastResort(s))
	usable := func(m member) bool { return m.lost == "" && m.Queue.Name != "" && current(o, m.Leg) }
	if !s.Published || len(d.keep) == 0 || !slices.ContainsFunc(d.drop, usable) {
		return d, nil
	}
	if err := v.whileUnchanged(ctx, members, all, func(ctx context.Context) error { return v.awaitAnswer(ctx, d.keep) }); err != nil {
		return d, err
	}
	all, err := v.devicesOf(s)
	if err == nil && !slices.ContainsFunc(members, member.troubled) && !v.closing.Load() {
		if err = v.part(ctx, all[s.top()], d.drop); err == nil {
			all, err = v.devicesOf(s)
		}
	}
	if err == nil && all.contain(s.unjudged) {
		err = errAgain // a member that is about to go may be the only one with all writes
	}
	return d, err
}

// part stops the I/O to members that leave although they work. They are fenced as soon as they are stale, and the
// kernel would log an error for each request that is still on its way. The gate opens when they are redirected.
func (v *volume) part(ctx context.Context, top devmapper.Device, leaving []member) error {
	if err := v.closeGate(top); err != nil {
		return err
	}
	var legs []blockdev.Number
	for _, m := range leaving {
		legs = append(legs, m.Queue.Number)
	}
	ctx, cancel := context.WithTimeout(ctx, v.Patience/2)
	defer cancel()
	_ = v.awaitIdleLegs(ctx, legs) // a request that takes longer is sent again, as in a failover
	return nil
}

// drop notes in s what the members that are given up will lack. A write is counted when it ends, and so far none has
// ended without them.
func (v *volume) drop(o *v1alpha1.VolumeMirror, s *state, top devmapper.Device, dropped []member) {
	maps.DeleteFunc(s.Absent, func(uid string, _ absence) bool {
		return !slices.ContainsFunc(o.Status.Replicas, func(r v1alpha1.Replica) bool { return string(r.UID) == uid })
	})
	counted := len(dropped) > 0 && v.countFromNow(s, top)
	for _, m := range dropped {
		m.Hangs = v.pace.giveUp(m.Leg)
		if s.Dropped = append(s.Dropped, m.Leg); counted {
			s.Absent[m.UID] = m.absence()
		}
	}
}

// dropJoiner ends a rebuild, and notes in s what the next one need not copy again.
func (v *volume) dropJoiner(s *state, top devmapper.Device, joiner member) {
	s.Intact = nil
	now := joiner.absence()
	now.Rebuilt = new(s.Joining.Progress)
	was, known := s.Absent[joiner.UID]
	switch {
	case now.Health != devmapper.Healthy:
		delete(s.Absent, joiner.UID)
	case !s.joined(), now.Rebuilt.Offset == 0:
	case known && was.Health == devmapper.Healthy && was.WriteCache == now.WriteCache && (was.Rebuilt == nil || was.Rebuilt.Offset > now.Rebuilt.Offset):
		// More is known from earlier.
	case v.countFromNow(s, top):
		s.Absent[joiner.UID] = now
	}
	s.Joining.Hangs = v.pace.giveUp(joiner.Leg)
	s.endJoin()
}

// countFromNow clears the counters unless another replica needs them. It reports whether writes are counted.
func (v *volume) countFromNow(s *state, top devmapper.Device) bool {
	if len(s.Absent) > 0 {
		return true
	}
	s.Absent = map[string]absence{}
	return top.Size == s.Size && v.Mapper.ClearWrites(top) == nil
}

// lastResort is the node whose replica goes first when this node is going down; it is empty otherwise.
func (v *volume) lastResort(s *state) string {
	if v.closing.Load() && s.Published && len(s.Members) > s.MinCurrent {
		return v.NodeID
	}
	return ""
}

// recordStale writes the object if a replica that is given up is recorded as current or as being rebuilt. That
// also keeps a promotion from landing whose answer was lost.
func (v *volume) recordStale(ctx context.Context, o *v1alpha1.VolumeMirror, s *state, d decision, abort bool, why error) error {
	var given []*v1alpha1.Replica
	changed, now := false, time.Now()
	for _, r := range o.Status.In(v1alpha1.ReplicaCurrent) {
		if s.Published && !has(d.keep, r.Name) {
			v.Log.Info("giving up a replica", "volume", v.Name, "replica", r.Name, "reason", d.reasons[r.Name])
			r.Set(v1alpha1.ReplicaStale, "node "+v.NodeID+" gave it up: "+d.reasons[r.Name], now)
			changed, given = true, append(given, r)
		}
	}
	if abort && is(o, s.Joining.Leg, v1alpha1.ReplicaSyncing) {
		endRebuild(o.Status.Replica(s.Joining.Name), why, now)
		v.Log.Info("a rebuild has ended early", "volume", v.Name, "replica", s.Joining.Name, "reason", o.Status.Replica(s.Joining.Name).Message)
		changed = true
	}
	if !changed {
		return nil
	}
	// Only a whole comparison finds all that a failing drive has lost.
	for _, m := range d.drop {
		if len(s.Judged) > 0 || m.absence().Health != devmapper.Healthy {
			distrust(o.Status.Checkpoint, m.Name)
		}
	}
	if why != nil && s.Joining.Connected {
		distrust(o.Status.Checkpoint, s.Joining.Name)
	}
	return v.traceRecord(o, given, func() error { return v.Objects.Update(ctx, o) })
}
