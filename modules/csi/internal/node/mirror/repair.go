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
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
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

// FailOver is a Repair that ends once the I/O of a lost leg is released. The next one replaces the old devices.
func (m *Mirrors) FailOver(ctx context.Context, h handle.Handle) (failure string, err error) {
	err = m.with(ctx, h, func(v *volume) error {
		v.hurried = true
		failure, err = v.repair(ctx)
		if v.hurried = false; errors.Is(err, errReleased) {
			return nil
		}
		return err
	})
	return failure, err
}

var errReleased = errors.New("the I/O is released")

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
	v.hasSettled.Store(err == nil && v.settled != "")
	return failure, err
}

func (v *volume) reconcile(ctx context.Context) (failure string, err error) {
	watched, settled := v.Objects.Watched(v.Handle), v.settled
	s := v.state.Load()
	if v.settled = ""; !s.open() {
		return "", v.reconcileClosed(ctx, watched)
	}
	if err := v.resumeLeftover(s); err != nil {
		return "", err
	}
	members, all, err := v.observe(s)
	if err == nil {
		err = v.setGate(s, all)
	}
	well := !slices.ContainsFunc(members, member.troubled) && !all.contain(troubled)
	switch {
	case err != nil:
		return "", err
	case !slices.ContainsFunc(members, func(m member) bool { return m.Queue.Name != "" }) && len(all) == 0:
		return "", v.down(ctx) // the node was rebooted
	case all[s.Top].Target == devmapper.Dead, s.Front != "" && !all[s.Front].Works():
		return "it was disconnected", nil
	case watched != nil && watched.ResourceVersion == settled && well && !v.closing.Load():
		v.settled = settled
		v.renewCheckpoint(ctx, watched, all[s.top()])
		return "", errors.Join(v.parkDropped(ctx), v.repairLinks(ctx, members))
	}
	o, err := v.latest(ctx, watched, settled)
	switch {
	case err != nil:
		// What was recorded before can be finished, and a leg may come back.
		return "", errors.Join(err, v.converge(ctx), v.repairLinks(ctx, members))
	case !v.heldBy(o, s.Holder):
		return "its attachment has ended", nil
	}
	// Only a new table makes the kernel forget a failed request, and too few members get none. So they must be
	// the source of a rebuild as they are.
	waiting := !slices.ContainsFunc(members, func(m member) bool { return m.reachable() && (!m.failed() || !s.serves()) })
	if waiting {
		if err := v.revive(ctx, all[s.top()], members); err != nil {
			v.Log.Error(err, "no replica can be reached", "volume", v.Name)
		}
	}
	if failure, err = v.chooseMembers(ctx, o, members, all); errors.Is(err, ErrAway) {
		return "", errors.Join(err, v.repairLinks(ctx, members), v.converge(ctx))
	} else if failure != "" || err != nil {
		return failure, errors.Join(err, v.adjustGate(s)) // it may have been closed for a replica that could not leave
	}
	if waiting {
		return "", v.whileUnchanged(ctx, members, all, v.converge)
	}
	return "", v.whileUnchanged(ctx, members, all, func(ctx context.Context) error { return v.carryOut(ctx, o, members) })
}

// latest spares a failover the read of an object that the devices match. All members are current in it, so none is given
// up without a write, which fails if the object has changed.
func (v *volume) latest(ctx context.Context, watched *v1alpha1.VolumeMirror, settled string) (*v1alpha1.VolumeMirror, error) {
	if v.hurried && watched != nil && watched.ResourceVersion == settled {
		return watched.DeepCopy(), nil
	}
	return v.Objects.Get(ctx, v.Handle)
}

// carryOut gives the chosen members their devices, and then does what the object asks for.
func (v *volume) carryOut(ctx context.Context, o *v1alpha1.VolumeMirror, members []member) error {
	err := v.converge(ctx)
	if err != nil && !errors.Is(err, errStuck) {
		return err
	}
	s := v.state.Load()
	if err := v.repairLinks(ctx, slices.DeleteFunc(members, func(m member) bool { return !has(s.Members, m.Name) })); err != nil {
		v.Log.Error(err, "a connection is degraded", "volume", v.Name)
	}
	if err != nil {
		return v.askForRestart(ctx, o)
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

// askForRestart is for a top device that is stuck. It can lose legs, but get none.
func (v *volume) askForRestart(ctx context.Context, o *v1alpha1.VolumeMirror) error {
	if o.Status.NeedsRestart {
		return nil
	}
	o.Status.NeedsRestart = true
	for _, r := range o.Status.In(v1alpha1.ReplicaSyncing) {
		endRebuild(r, nil, time.Now())
	}
	return v.Objects.Update(ctx, o)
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
	parks := v.mayPark(members)
	for i := range members {
		all = append(all, func() (err error) {
			members[i].Scanned = v.job.Load() != nil || v.state.Load().Joining != nil
			members[i].Alone, members[i].Parks = len(v.state.Load().legs()) == 1, parks
			members[i].lost, err = v.Links.Repair(ctx, &members[i].Leg)
			members[i].Scanned, members[i].Alone, members[i].Parks = false, false, false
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

// revive is for a volume none of whose members works. It marks those that will never serve a request that waits.
func (v *volume) revive(ctx context.Context, top devmapper.Device, members []member) (err error) {
	probing, cancel := context.WithTimeout(ctx, v.Patience)
	defer cancel()
	for i, m := range members {
		members[i].hopeless = m.Refuses && v.Links.Probe(probing, m.Leg) == nil
	}
	if len(members) == 1 && members[0].hopeless {
		err = v.failWaiting(top, members[0].Queue)
	}
	return errors.Join(err, v.repairLinks(ctx, members))
}

// grow follows an expansion. The counters begin again, so a replica that is away is compared as a whole.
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
	s.endJoin()
	s.Generation, s.Size, s.Absent = s.Generation+1, o.Status.Size, nil
	if err := v.save(s); err != nil {
		return err
	}
	return errAgain
}
