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

// outcome is how a reconcile has ended without an error.
type outcome int

const (
	// done means that nothing more can be done now.
	done outcome = iota
	// again means that a step was saved or recorded, and that the next reconcile can take the next one at once.
	again
)

// repair reconciles the volume until nothing more can be done now. It takes the volume down if that is unusable, which
// is a failure only for a volume of pods.
func (v *volume) repair(ctx context.Context, scope gate.Scope) (failure string, err error) {
	const maxSteps = 8
	next := again
	for step := 0; step < maxSteps && next == again && err == nil; step++ {
		err = retryChanges(func() (err error) {
			next, err = v.reconcile(ctx, scope)
			if reason, unusable := errors.AsType[unusableError](err); unusable {
				failure, err = v.takeDownUnusable(ctx, string(reason))
			}
			return err
		})
	}
	v.idle.Store(err == nil && v.idleVersion != "")
	return failure, err
}

// takeDownUnusable disconnects the whole volume. It returns the reason as a failure if pods use the volume.
func (v *volume) takeDownUnusable(ctx context.Context, reason string) (failure string, _ error) {
	v.log.Info("disconnecting a replicated volume", "reason", reason)
	if v.file.Load().Published {
		failure = reason
	}
	return failure, v.down(ctx)
}

func (v *volume) reconcile(ctx context.Context, scope gate.Scope) (outcome, error) {
	r := &reconcile{v: v, scope: scope, state: v.file.Load(), watched: v.node.Objects.Watched(v.handle)}
	r.watchedIsIdle = r.watched != nil && r.watched.ResourceVersion == v.idleVersion
	v.idleVersion = ""
	if !r.state.Open() {
		return r.whileClosed(ctx)
	}
	if v.mayBeSuspended {
		if err := v.gate.EndLeftoverDrain(r.state); err != nil {
			return done, err
		}
		v.mayBeSuspended = false
	}
	var err error
	r.members, r.devices, err = v.observe(r.state)
	if err != nil {
		return done, err
	}
	if err := r.enforceTimeouts(ctx); err != nil {
		return done, err
	}
	// This comes before any request to the API server, because a dm-mirror that has diverged must be stopped at once.
	if err := v.gate.Set(r.state, r.devices); err != nil {
		return done, err
	}
	return r.whileOpen(ctx)
}

// reconcile is one attempt to bring a volume and its object in line. It decides by what it has observed at its start.
type reconcile struct {
	v     *volume
	scope gate.Scope
	state *record.State
	// watched is the object as the watch of the API server has it, or nil. watchedIsIdle is true if the last reconcile
	// has left nothing to do for that version.
	watched       *v1alpha1.VolumeMirror
	watchedIsIdle bool
	devices       gate.Devices
	members       []policy.Member
}

// whileClosed opens a volume that this node holds for a rebuild or a verification, and removes what is left of any other.
func (r *reconcile) whileClosed(ctx context.Context) (outcome, error) {
	heldForJob := r.watched != nil && !r.watched.Status.Holder.Published
	switch {
	case heldForJob && policy.IsAdmitted(r.watched):
		return again, opening{v: r.v, holder: r.watched.Status.Holder.ID}.run(ctx)
	case heldForJob, r.state == nil:
		return done, nil
	case r.state.Published && policy.HeldBy(r.watched, r.v.node.NodeID, r.state.Holder):
		return done, nil // kubelet calls Up again
	}
	return done, r.v.down(ctx)
}

// whileOpen reconciles a volume that has members. It chooses the members (changeMembers), and then updates the devices and
// advances the volume's job (carryOut).
func (r *reconcile) whileOpen(ctx context.Context) (outcome, error) {
	v := r.v
	switch {
	case len(r.devices) == 0 && !slices.ContainsFunc(r.members, policy.Member.HasQueue):
		return done, v.down(ctx) // the node was rebooted
	case r.gateHasEnded():
		return done, unusableError("it was disconnected")
	case r.watchedIsIdle && r.allWell():
		v.idleVersion = r.watched.ResourceVersion
		v.checkpoints.renewIfDue(ctx, r.watched, r.devices.Gate(r.state))
		return done, errors.Join(v.layout.ParkDropped(ctx), v.repairLinks(ctx, r.members))
	}

	o, err := r.readObject(ctx)
	if err != nil {
		// Without the API server, what was recorded before can still be finished, and a leg may come back.
		return done, errors.Join(err, r.converge(ctx), v.repairLinks(ctx, r.members))
	}
	if !policy.HeldBy(o, v.node.NodeID, r.state.Holder) {
		return done, unusableError("its attachment has ended")
	}

	noneWorks := !slices.ContainsFunc(r.members, r.works)
	if noneWorks {
		r.members, err = r.handleOutage(ctx)
		if err != nil {
			v.log.Error(err, "no replica can be reached")
		}
	}
	err = r.changeMembers(ctx, o)
	switch {
	case errors.Is(err, ErrAway):
		return done, errors.Join(err, v.repairLinks(ctx, r.members), r.converge(ctx))
	case err != nil:
		return done, errors.Join(err, v.gate.Adjust(r.state)) // the gate may have been closed for a replica that could not leave
	case noneWorks:
		return done, r.whileUnchanged(ctx, r.members, r.converge)
	}
	var next outcome
	err = r.whileUnchanged(ctx, r.members, func(ctx context.Context) (err error) {
		next, err = r.carryOut(ctx, o)
		return err
	})
	return next, err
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

// readObject reads the object from the API server. A failover uses the watch's copy instead, if the last reconcile has
// left nothing to do for that version. All members are Current in that copy, so no member is given up without a write, and
// the write fails if the copy is outdated.
func (r *reconcile) readObject(ctx context.Context) (*v1alpha1.VolumeMirror, error) {
	if r.scope == gate.FailoverOnly && r.watchedIsIdle {
		return r.watched.DeepCopy(), nil
	}
	return r.v.node.Objects.Get(ctx, r.v.handle)
}

func (r *reconcile) converge(ctx context.Context) error {
	_, err := r.v.layout.Converge(ctx, r.scope)
	return err
}

// carryOut gives the chosen members their devices, and then does what the object asks for.
func (r *reconcile) carryOut(ctx context.Context, o *v1alpha1.VolumeMirror) (outcome, error) {
	v := r.v
	postponed, err := v.layout.Converge(ctx, r.scope)
	stuck := errors.Is(err, gate.ErrStuck)
	if postponed || (err != nil && !stuck) {
		return done, err
	}
	s := v.file.Load()
	kept := slices.DeleteFunc(slices.Clone(r.members), func(m policy.Member) bool { return !record.Has(s.Members, m.Leg.Name) })
	if err := v.repairLinks(ctx, kept); err != nil {
		v.log.Error(err, "a connection is degraded")
	}
	switch {
	case stuck:
		return done, v.askForRestart(ctx, o)
	case o.Status.Size > s.Size:
		return again, v.expand(ctx, o)
	}
	return v.advanceJob(ctx, o)
}

// advanceJob takes the next step of the rebuild or the verification that the object asks for. If the object asks for
// neither, advanceJob stops any job and marks the volume as idle for this version of the object.
func (v *volume) advanceJob(ctx context.Context, o *v1alpha1.VolumeMirror) (outcome, error) {
	s, syncing := v.file.Load(), o.Status.In(v1alpha1.ReplicaSyncing)
	hasDamagedReplica := slices.ContainsFunc(o.Status.Replicas, func(r v1alpha1.Replica) bool { return r.Damaged })
	switch {
	case v.node.goingDown.Load():
		// No job may run any more. One that does is stopped below.
	case s.Joining != nil:
		return rebuild{v}.advance(ctx, o)
	case len(syncing) > 0:
		return rebuild{v}.begin(ctx, o, syncing[0])
	case policy.MustRecover(o):
		return done, verification{v}.afterCrash(ctx, o)
	case o.AwaitsVerification() && !hasDamagedReplica && !policy.AwaitsRebuild(o):
		return done, verification{v}.advance(ctx, o)
	}
	if err := v.jobs.stop(ctx); err != nil {
		return done, err
	}
	v.idleVersion = o.ResourceVersion
	return done, nil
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

// expand saves a generation with the object's size. The gate gets new counters, so a replica that is away is compared as a whole.
func (v *volume) expand(ctx context.Context, o *v1alpha1.VolumeMirror) error {
	ctx, cancel := context.WithTimeout(ctx, v.node.Timeout)
	defer cancel()
	s := v.file.Load().Clone()
	if err := async.ForEach(s.Members, func(leg *record.Leg) error { return v.node.Links.Grow(ctx, *leg, o.Status.Size) }); err != nil {
		return err
	}
	interruption := memberChange{v: v, object: o, next: s, decision: policy.Decision{Keep: s.Members}}
	if s.Joining != nil {
		interruption.abort = &policy.Abort{}
	}
	if err := interruption.recordStale(ctx); err != nil {
		return err
	}
	if err := v.jobs.stop(ctx); err != nil {
		return err
	}
	s.EndJoin()
	s.Generation++
	s.Size = o.Status.Size
	s.Absent = nil
	return v.file.Save(s)
}
