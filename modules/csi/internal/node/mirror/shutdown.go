package mirror

import (
	"cmp"
	"context"
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Reduce prepares for the end of this node. The kernel's mirror would hold its writes for ever if one of several legs
// failed while no plugin runs. So each volume goes on with as few members as it may. The other replicas later get only
// what was written from now on.
func (m *Mirrors) Reduce(ctx context.Context) error {
	var all []reduction
	for _, v := range m.node.volumes.list() {
		all = append(all, reduction{v: v})
	}
	_ = async.ForEach(all, func(r *reduction) error {
		r.prepare(ctx)
		return nil
	})
	m.node.goingDown.Store(true) // from now on a repair keeps as few members as it may
	return async.ForEach(all, func(r *reduction) error { return r.reduce(ctx) })
}

// reduction is the part of Reduce for one volume.
type reduction struct {
	v *volume
	// flushed are the members on which all writes before the last checkpoint are durable.
	flushed []record.Leg
}

// prepare renews the checkpoint and flushes the volume, as far as it can in a short time.
func (r *reduction) prepare(ctx context.Context) {
	n, s := r.v.node, r.v.file.Load()
	if !s.Open() || !s.Serves() || len(s.Members) < 2 {
		return
	}
	step := n.Timeout / 6
	if s.Complete {
		limited, cancel := context.WithTimeout(ctx, step)
		defer cancel()
		// The agent of this node is ending too, so it is not asked.
		remote := slices.DeleteFunc(slices.Clone(s.Members), func(leg record.Leg) bool { return leg.Node == n.NodeID })
		if err := r.v.checkpoints.take(limited, s.Holder, remote); err != nil {
			r.v.log.Info("no checkpoint was taken for the shutdown, so more is compared later", "reason", err.Error())
		}
	}
	ctx, cancel := context.WithTimeout(ctx, step)
	defer cancel()
	if err := n.volumes.with(ctx, r.v.handle, func(v *volume) error { return r.flush(ctx, v) }); err != nil {
		r.v.log.Info("the volume was not flushed for the shutdown, so more is compared later", "reason", err.Error())
	}
}

func (r *reduction) flush(ctx context.Context, v *volume) error {
	v.checkpoints.final = true
	view, err := v.node.view(v.handle)
	if err := cmp.Or(err, view.Away); err != nil {
		return err
	}
	if err := v.flush(ctx, view.Gate); err != nil {
		return err
	}
	if s := v.file.Load(); v.layout.Steady(s) {
		r.flushed = s.Members
	}
	return nil
}

// reduce gives up the members that are not needed, and records that they lack only what the others write from now on.
func (r *reduction) reduce(ctx context.Context) error {
	return r.v.node.volumes.with(ctx, r.v.handle, func(v *volume) error {
		if _, err := v.repair(ctx, gate.Whole); err != nil {
			return err
		}
		s := v.file.Load()
		if !s.Open() || len(r.flushed) <= len(s.Members) || !v.layout.Steady(s) {
			return nil
		}
		return v.update(ctx, func(status *v1alpha1.VolumeMirrorStatus) { policy.MarkBehind(status.Checkpoint, s.Members, r.flushed) })
	})
}

// FailHeld follows Reduce. It takes down the volumes whose writes wait for a lost replica that could not be given up,
// because there are too few others or because the API server is gone. Nothing would release those writes after the plugin has ended.
func (m *Mirrors) FailHeld(ctx context.Context) error {
	return async.ForEach(m.node.volumes.list(), func(listed **volume) error {
		return m.node.volumes.with(ctx, (*listed).handle, func(v *volume) error {
			if held, err := v.holdsWrites(); err != nil || !held {
				return err
			}
			v.log.Info("disconnecting a replicated volume", "reason", "its I/O waits for a replica, and would hold up the shutdown")
			return v.down(ctx)
		})
	})
}

// holdsWrites reports whether the writes of pods wait for something that only the plugin can end.
func (v *volume) holdsWrites() (bool, error) {
	s := v.file.Load()
	if !s.Open() || !s.Published {
		return false, nil
	}
	active, devices, err := v.observe(s)
	if err != nil {
		return false, err
	}
	if s.Joined() {
		joiner, err := v.observeLeg(s.Joining.Leg, devices)
		if err != nil {
			return false, err
		}
		active = append(active, joiner)
	}
	mirrorWaits := len(active) > 1 && slices.ContainsFunc(active, policy.Member.Troubled)
	return mirrorWaits || !s.Serves(), nil
}
