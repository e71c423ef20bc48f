package mirror

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Repair gives up the legs that have failed, and carries out what the volume's object asks of its holder. If the mirror
// cannot work again, Repair takes it down and returns why in failure.
func (m *Mirrors) Repair(ctx context.Context, h handle.Handle) (failure string, err error) {
	return m.repair(ctx, h, gate.Whole)
}

// FailOver is a Repair that ends as soon as the I/O of a lost leg is released. The next Repair replaces the old devices.
func (m *Mirrors) FailOver(ctx context.Context, h handle.Handle) (failure string, err error) {
	return m.repair(ctx, h, gate.FailoverOnly)
}

func (m *Mirrors) repair(ctx context.Context, h handle.Handle, scope gate.Scope) (failure string, err error) {
	err = m.node.volumes.with(ctx, h, func(v *volume) error {
		failure, err = v.repair(ctx, scope)
		return err
	})
	return failure, err
}

// unusableError says why a mirror cannot work again.
type unusableError string

func (e unusableError) Error() string { return string(e) }

// repair reconciles the volume, and takes it down if it is unusable. That is a failure only for a volume of pods.
func (v *volume) repair(ctx context.Context, scope gate.Scope) (failure string, err error) {
	err = retryChanges(func() error {
		failure = ""
		err := v.reconcile(ctx, scope)
		reason, unusable := errors.AsType[unusableError](err)
		if !unusable {
			return err
		}
		v.log.Info("disconnecting a replicated volume", "reason", string(reason))
		if v.file.Load().Published {
			failure = string(reason)
		}
		return v.down(ctx)
	})
	v.atRest.Store(err == nil && v.matches != "")
	return failure, err
}

func (v *volume) reconcile(ctx context.Context, scope gate.Scope) error {
	r := &reconcile{v: v, scope: scope, state: v.file.Load(), watched: v.node.Objects.Watched(v.handle)}
	r.watchedMatches = r.watched != nil && r.watched.ResourceVersion == v.matches
	v.matches = ""
	if !r.state.Open() {
		return r.whileClosed(ctx)
	}
	if err := r.observe(); err != nil {
		return err
	}
	return r.whileOpen(ctx)
}

// reconcile is one attempt to bring a volume and its object in line. It decides by what it has observed at its start.
type reconcile struct {
	v     *volume
	scope gate.Scope
	state *record.State
	// watched is the object as the watch has it, or nil. watchedMatches is true if the last reconcile has left nothing
	// to do for that version.
	watched        *v1alpha1.VolumeMirror
	watchedMatches bool
	devices        gate.Devices
	members        []policy.Member
}

// whileClosed opens a volume that this node holds for a rebuild or a verification, and removes what is left of any other.
func (r *reconcile) whileClosed(ctx context.Context) error {
	if r.watched != nil && !r.watched.Status.Holder.Published {
		if !policy.MayOpenForJob(r.watched) {
			return nil
		}
		if err := (opening{v: r.v, holder: r.watched.Status.Holder.ID}).run(ctx); err != nil {
			return err
		}
		return legs.ErrChanged // the next attempt finds the volume open
	}
	if r.state == nil {
		return nil
	}
	if r.state.Published && policy.HeldBy(r.watched, r.v.node.NodeID, r.state.Holder) {
		return nil // kubelet calls Up again
	}
	return r.v.down(ctx)
}

// observe also sets the gate. That needs no API server, and must not wait for one if a dm-mirror has diverged.
func (r *reconcile) observe() (err error) {
	v := r.v
	if v.mayBeSuspended {
		if err := v.gate.EndLeftoverDrain(r.state); err != nil {
			return err
		}
		v.mayBeSuspended = false
	}
	r.members, r.devices, err = v.observe(r.state)
	if err != nil {
		return err
	}
	return v.gate.Set(r.state, r.devices)
}

func (r *reconcile) whileOpen(ctx context.Context) error {
	v := r.v
	switch {
	case len(r.devices) == 0 && !slices.ContainsFunc(r.members, policy.Member.HasQueue):
		return v.down(ctx) // the node was rebooted
	case r.gateHasEnded():
		return unusableError("it was disconnected")
	case r.watchedMatches && r.allWell():
		v.matches = r.watched.ResourceVersion
		v.checkpoints.renewIfDue(ctx, r.watched, r.devices.Gate(r.state))
		return errors.Join(v.layout.ParkDropped(ctx), v.repairLinks(ctx, r.members))
	}

	o, err := r.latest(ctx)
	if err != nil {
		// Without the API server, what was recorded before can still be finished, and a leg may come back.
		return errors.Join(err, r.converge(ctx), v.repairLinks(ctx, r.members))
	}
	if !policy.HeldBy(o, v.node.NodeID, r.state.Holder) {
		return unusableError("its attachment has ended")
	}

	noneWorks := !slices.ContainsFunc(r.members, r.works)
	if noneWorks {
		if err := r.revive(ctx); err != nil {
			v.log.Error(err, "no replica can be reached")
		}
	}
	err = r.chooseMembers(ctx, o)
	switch {
	case errors.Is(err, ErrAway):
		return errors.Join(err, v.repairLinks(ctx, r.members), r.converge(ctx))
	case err != nil:
		return errors.Join(err, v.gate.Adjust(r.state)) // the gate may have been closed for a replica that could not leave
	case noneWorks:
		return r.whileUnchanged(ctx, r.converge)
	}
	return r.whileUnchanged(ctx, func(ctx context.Context) error { return r.carryOut(ctx, o) })
}

func (r *reconcile) gateHasEnded() bool {
	frontIsGone := r.state.Front != "" && !r.devices[r.state.Front].Works()
	return frontIsGone || r.devices[r.state.Top].Target == devmapper.Dead
}

func (r *reconcile) allWell() bool {
	troubled := slices.ContainsFunc(r.members, policy.Member.Troubled) || r.devices.Contain(gate.Troubled)
	return !troubled && !r.v.node.goingDown.Load()
}

// works reports whether a member can carry I/O or be the source of a rebuild. Only a new table makes the kernel forget
// a failed request, and a volume with too few members gets none. So there, a failed request does not count.
func (r *reconcile) works(m policy.Member) bool {
	return m.Reachable() && (!m.Failed() || !r.state.Serves())
}

// latest returns the object. It spares a failover the read of an object that the devices match: all members are Current
// in that object, so none is given up without a write, and the write fails if the object has changed.
func (r *reconcile) latest(ctx context.Context) (*v1alpha1.VolumeMirror, error) {
	if r.scope == gate.FailoverOnly && r.watchedMatches {
		return r.watched.DeepCopy(), nil
	}
	return r.v.node.Objects.Get(ctx, r.v.handle)
}

func (r *reconcile) converge(ctx context.Context) error {
	_, err := r.v.layout.Converge(ctx, r.scope)
	return err
}

// carryOut gives the chosen members their devices, and then does what the object asks for.
func (r *reconcile) carryOut(ctx context.Context, o *v1alpha1.VolumeMirror) error {
	v := r.v
	postponed, err := v.layout.Converge(ctx, r.scope)
	stuck := errors.Is(err, gate.ErrStuck)
	if postponed || err != nil && !stuck {
		return err
	}
	s := v.file.Load()
	kept := slices.DeleteFunc(slices.Clone(r.members), func(m policy.Member) bool { return !record.Has(s.Members, m.Leg.Name) })
	if err := v.repairLinks(ctx, kept); err != nil {
		v.log.Error(err, "a connection is degraded")
	}
	switch {
	case stuck:
		return v.askForRestart(ctx, o)
	case o.Status.Size > s.Size:
		return v.expand(ctx, o)
	}
	return v.advanceJob(ctx, o)
}

// advanceJob takes the next step of the rebuild or the verification that the object asks for.
func (v *volume) advanceJob(ctx context.Context, o *v1alpha1.VolumeMirror) error {
	syncing := o.Status.In(v1alpha1.ReplicaSyncing)
	awaitsRepair := slices.ContainsFunc(o.Status.Replicas, func(r v1alpha1.Replica) bool { return r.Damaged })
	switch {
	case v.node.goingDown.Load():
	case v.file.Load().Joining != nil:
		return rebuild{v}.advance(ctx, o)
	case len(syncing) > 0:
		return rebuild{v}.begin(ctx, o, syncing[0])
	case o.AwaitsVerification() && !awaitsRepair:
		return verification{v}.advance(ctx, o)
	}
	if err := v.jobs.stop(ctx); err != nil {
		return err
	}
	v.matches = o.ResourceVersion
	return nil
}

// askForRestart is for a gate that is stuck. No replica can be rebuilt below it.
func (v *volume) askForRestart(ctx context.Context, o *v1alpha1.VolumeMirror) error {
	if o.Status.NeedsRestart {
		return nil
	}
	o.Status.NeedsRestart = true
	for _, r := range o.Status.In(v1alpha1.ReplicaSyncing) {
		policy.Abort{}.Mark(r, time.Now())
	}
	return v.node.Objects.Update(ctx, o)
}

// expand begins a generation with the object's size. The gate gets new counters, so a replica that is away is compared as a whole.
func (v *volume) expand(ctx context.Context, o *v1alpha1.VolumeMirror) error {
	ctx, cancel := context.WithTimeout(ctx, v.node.Timeout)
	defer cancel()
	s := v.file.Load().Clone()
	if err := async.ForEach(s.Members, func(leg *record.Leg) error { return v.node.Links.Grow(ctx, *leg, o.Status.Size) }); err != nil {
		return err
	}
	change := failover{v: v, object: o, next: s, decision: policy.Decision{Keep: s.Members}}
	if s.Joining != nil {
		change.abort = &policy.Abort{}
	}
	if err := change.recordStale(ctx); err != nil {
		return err
	}
	if err := v.jobs.stop(ctx); err != nil {
		return err
	}
	s.EndJoin()
	s.Generation++
	s.Size = o.Status.Size
	s.Absent = nil
	if err := v.file.Save(s); err != nil {
		return err
	}
	return legs.ErrChanged // the next attempt creates the devices
}
