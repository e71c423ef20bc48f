package mirror

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Reduce prepares for the end of this node. The kernel's mirror would hold its writes for ever if one of several
// legs failed while no plugin runs. So each volume goes on with as few as it may. The others later get only
// what was written from now on.
func (m *Mirrors) Reduce(ctx context.Context) error {
	volumes := m.all()
	flushed := make([][]Leg, len(volumes))
	var parts, reductions []func() error
	for i, v := range volumes {
		parts = append(parts, func() error {
			flushed[i] = v.prepareParting(ctx)
			return nil
		})
		reductions = append(reductions, func() error {
			return m.with(ctx, v.Handle, func(v *volume) error {
				if _, err := v.repair(ctx); err != nil {
					return err
				}
				return v.recordBehind(ctx, flushed[i])
			})
		})
	}
	_ = together(parts...)
	m.closing.Store(true)
	return together(reductions...)
}

// FailHeld follows Reduce. It takes down the volumes whose writes wait for a lost replica that could not be given up,
// because there are too few others or because the API server is gone. Nothing would release them after the plugin has ended.
func (m *Mirrors) FailHeld(ctx context.Context) error {
	var all []func() error
	for _, v := range m.all() {
		all = append(all, func() error {
			return m.with(ctx, v.Handle, func(v *volume) error {
				s := v.state.Load()
				if !s.open() || !s.Published {
					return nil
				}
				legs, all, err := v.observe(s)
				if err == nil && s.joined() {
					var joining member
					joining, err = v.observeLeg(s.Joining.Leg, all)
					legs = append(legs, joining)
				}
				if err != nil || s.serves() && (len(legs) == 1 || !slices.ContainsFunc(legs, member.troubled)) {
					return err
				}
				v.Log.Info("disconnecting a replicated volume", "volume", v.Name, "reason", "its I/O waits for a replica, and would hold up the shutdown")
				return v.down(ctx)
			})
		})
	}
	return together(all...)
}

// prepareParting renews the checkpoint if it can, and returns the members on which all writes before that are durable.
func (v *volume) prepareParting(ctx context.Context) (flushed []Leg) {
	s, step := v.state.Load(), v.Patience/6
	if !s.open() || !s.serves() || len(s.Members) < 2 {
		return nil
	}
	if s.Complete {
		limited, cancel := context.WithTimeout(ctx, step)
		defer cancel()
		// The agent of this node is ending too. After a failure the last checkpoint serves.
		_ = v.checkpoint(limited, s.Holder, slices.DeleteFunc(slices.Clone(s.Members), func(leg Leg) bool { return leg.Node == v.NodeID }))
	}
	ctx, cancel := context.WithTimeout(ctx, step)
	defer cancel()
	_ = v.with(ctx, v.Handle, func(v *volume) error {
		v.heat.final = true
		view, err := v.Observe(v.Handle)
		if s := v.state.Load(); err == nil && view.Away == nil && v.withDisk(ctx, view.Top.Path, Disk.Sync) == nil && v.steady(s) {
			flushed = s.Members
		}
		return nil
	})
	return flushed
}

// recordBehind is called when the members have every write that a replica has which was just given up.
func (v *volume) recordBehind(ctx context.Context, flushed []Leg) error {
	s := v.state.Load()
	if !s.open() || len(flushed) <= len(s.Members) || !v.steady(s) {
		return nil
	}
	return v.update(ctx, func(status *v1alpha1.VolumeMirrorStatus) {
		if c, ahead := status.Checkpoint, s.Members[0].Name; c != nil && slices.Contains(c.Replicas, ahead) && has(flushed, ahead) {
			for _, leg := range flushed {
				if !has(s.Members, leg.Name) {
					c.Behind = labels.Merge(c.Behind, labels.Set{leg.Name: ahead})
				}
			}
		}
	})
}
