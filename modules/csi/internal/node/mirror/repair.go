package mirror

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/initiator"
)

// Repair gives up the legs that have failed, and carries out what the volume's object asks of its holder.
// If the mirror cannot work again, it takes it down and returns why.
func (m *Mirrors) Repair(ctx context.Context, h handle.Handle) (failure string, err error) {
	err = m.with(ctx, h, func(v *volume) error {
		failure, err = v.repair(ctx)
		return err
	})
	return failure, err
}

// errAgain: the object or a leg has changed, and the next decision needs its new state.
var errAgain = errors.New("the mirror has changed")

func retryConflicts(do func() error) (err error) {
	const attempts = 8
	for range attempts {
		if err = do(); !apierrors.IsConflict(err) && !errors.Is(err, errAgain) {
			break
		}
	}
	return err
}

func (v *volume) repair(ctx context.Context) (failure string, err error) {
	err = retryConflicts(func() error {
		if failure, err = v.reconcile(ctx); failure == "" {
			return err
		}
		v.Log.Info("disconnecting a replicated volume", "volume", v.Name, "reason", failure)
		if !v.state.Load().Published {
			failure = ""
		}
		return v.down(ctx)
	})
	return failure, err
}

func (v *volume) reconcile(ctx context.Context) (failure string, err error) {
	watched, settled := v.Objects.Held()[v.Handle], v.settled
	s := v.state.Load()
	if v.settled = ""; !s.open() {
		return "", v.reconcileClosed(ctx, watched)
	}
	members, all, err := v.observe(s)
	switch {
	case err != nil:
		return "", err
	case !slices.ContainsFunc(members, func(m member) bool { return m.Queue.Name != "" }) && len(all) == 0:
		return "", v.down(ctx) // the node was rebooted
	case all[s.Top].Target == devmapper.Dead:
		return "it was disconnected", nil
	case watched != nil && watched.ResourceVersion == settled && !slices.ContainsFunc(members, member.troubled) && !v.closing.Load():
		v.settled = settled
		return "", v.repairLinks(ctx, members)
	}
	o, err := v.Objects.Get(ctx, v.Handle)
	switch {
	case err != nil:
		// What was recorded before can be finished, and a leg may come back.
		return "", errors.Join(err, v.converge(ctx), v.repairLinks(ctx, members))
	case !v.heldBy(o, s.Holder):
		return "its attachment has ended", nil
	}
	// Only a new table makes the kernel forget a failed request, and too few members get none. So they must be
	// the source of a rebuild as they are.
	waiting := !slices.ContainsFunc(members, func(m member) bool { return m.reachable() && (!m.failed || !s.serves()) })
	if waiting {
		if err := v.repairLinks(ctx, members); err != nil {
			v.Log.Error(err, "no replica can be reached", "volume", v.Name)
		}
	}
	if failure, err = v.chooseMembers(ctx, o, members, all); failure != "" || err != nil {
		return failure, err
	}
	if waiting {
		return "", v.converge(ctx)
	}
	return "", v.whileLegsWork(ctx, members, func(ctx context.Context) error { return v.carryOut(ctx, o, members) })
}

// carryOut gives the chosen members their devices, and then does what the object asks for.
func (v *volume) carryOut(ctx context.Context, o *v1alpha1.VolumeMirror, members []member) error {
	if err := v.converge(ctx); err != nil {
		return err
	}
	s := v.state.Load()
	if err := v.repairLinks(ctx, slices.DeleteFunc(members, func(m member) bool { return !has(s.Members, m.Name) })); err != nil {
		v.Log.Error(err, "a connection is degraded", "volume", v.Name)
	}
	if err := v.grow(ctx, o); err != nil {
		return err
	}
	busy, err := v.work(ctx, o)
	if err == nil && !busy {
		v.settled = o.ResourceVersion
	}
	return err
}

// reconcileClosed opens a volume that this node is to rebuild or verify, and removes what is left of any other.
func (v *volume) reconcileClosed(ctx context.Context, watched *v1alpha1.VolumeMirror) error {
	if watched != nil && !watched.Status.Holder.Published {
		if !slices.ContainsFunc(watched.Status.In(v1alpha1.ReplicaCurrent), func(r *v1alpha1.Replica) bool { return r.Granted }) ||
			slices.ContainsFunc(watched.Status.In(v1alpha1.ReplicaCurrent), func(r *v1alpha1.Replica) bool { return !r.Granted && r.AwaySince == nil }) {
			return nil
		}
		if err := v.open(ctx, watched.Status.Holder.ID, initiator.Params{}, ""); err != nil {
			return err
		}
		return errAgain
	}
	if s := v.state.Load(); s != nil && (!s.Published || !v.heldBy(watched, s.Holder)) {
		return v.down(ctx)
	}
	return nil
}

// repairLinks connects members again, and notes which of them are lost.
func (v *volume) repairLinks(ctx context.Context, members []member) error {
	ctx, cancel := context.WithTimeout(ctx, v.Patience)
	defer cancel()
	var all []func() error
	for i := range members {
		all = append(all, func() (err error) {
			members[i].lost, err = v.Links.Repair(ctx, &members[i].Leg)
			return err
		})
	}
	err, s := together(all...), v.state.Load().clone()
	for _, m := range members {
		if i := slices.IndexFunc(s.Members, func(leg Leg) bool { return leg.Name == m.Name }); i >= 0 {
			s.Members[i] = m.Leg // its portals or its key may be new
		}
	}
	if !reflect.DeepEqual(s.Members, v.state.Load().Members) {
		err = errors.Join(err, v.save(s))
	}
	return err
}

// chooseMembers records the replicas that are given up as stale, and only then begins a generation without them.
func (v *volume) chooseMembers(ctx context.Context, o *v1alpha1.VolumeMirror, members []member, all devices) (failure string, err error) {
	s := v.state.Load().clone()
	promoted := s.Joining != nil && current(o, s.Joining.Leg)
	if promoted {
		m, err := v.observeLeg(s.Joining.Leg, all)
		if err != nil {
			return "", err
		}
		members, s.Joining = append(slices.Clone(members), m), nil
	}
	d := decide(o, members, v.lastResort(s))
	if len(d.keep) == 0 || !s.Published && len(d.keep) < len(members) {
		return d.failure, nil
	}
	renew := promoted || len(d.drop) > 0 || d.reset && s.serves() || complete(o, d.keep) != s.Complete
	abort, why := v.joinTrouble(o, s, all, renew)
	if err := v.recordStale(ctx, o, s, d, abort, why); err != nil || !renew && !abort {
		return "", err
	}
	if abort || promoted {
		if err := v.stopJob(ctx); err != nil {
			return "", err
		}
	}
	if abort {
		renew = renew || s.Joining.Copying // the log has been cleared for it
		s.Unused, s.Joining = append(s.Unused, s.Joining.Leg), nil
	}
	if renew {
		s.Generation, s.Members, s.Complete, s.Covered = s.Generation+1, d.keep, complete(o, d.keep), map[string]string{}
		s.Aborted = abort || s.Aborted && len(all.below(s)) > 0
		for _, m := range d.drop {
			if s.Dropped = append(s.Dropped, m.Leg); !m.failed {
				s.Covered[m.UID] = m.WriteCache
			}
		}
	}
	return "", v.save(s)
}

// lastResort is the node whose replica goes first when this node is going down; it is empty otherwise.
func (v *volume) lastResort(s *state) string {
	if v.closing.Load() && s.Published && s.MinCurrent == 1 {
		return v.NodeID
	}
	return ""
}

// recordStale writes the object if a replica that is given up is recorded as current or as being rebuilt. That
// also keeps a promotion from landing whose answer was lost.
func (v *volume) recordStale(ctx context.Context, o *v1alpha1.VolumeMirror, s *state, d decision, abort bool, why error) error {
	changed, now := false, time.Now()
	for _, r := range o.Status.In(v1alpha1.ReplicaCurrent) {
		if s.Published && !has(d.keep, r.Name) {
			v.Log.Info("giving up a replica", "volume", v.Name, "replica", r.Name, "reason", d.reasons[r.Name])
			r.Set(v1alpha1.ReplicaStale, "node "+v.NodeID+" gave it up: "+d.reasons[r.Name], now)
			changed = true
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
	return v.Objects.Update(ctx, o)
}

// grow follows an expansion. The log does not grow, so a replica that is away is compared as a whole.
func (v *volume) grow(ctx context.Context, o *v1alpha1.VolumeMirror) error {
	s := v.state.Load().clone()
	if o.Status.Size <= s.Size {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, v.Patience)
	defer cancel()
	if err := forEach(s.Members, func(leg *Leg) error { return v.Links.Grow(ctx, *leg, o.Status.Size) }); err != nil {
		return err
	}
	if err := v.recordStale(ctx, o, s, decision{keep: s.Members}, s.Joining != nil, nil); err != nil {
		return err
	}
	if err := v.stopJob(ctx); err != nil {
		return err
	}
	if s.Joining != nil {
		s.Unused, s.Joining = append(s.Unused, s.Joining.Leg), nil
	}
	s.Generation, s.Size, s.Covered = s.Generation+1, o.Status.Size, nil
	if err := v.save(s); err != nil {
		return err
	}
	return errAgain
}
