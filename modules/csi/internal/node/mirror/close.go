package mirror

import (
	"context"
	"errors"
	"time"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Close ends the I/O of a volume that no pod uses, and records that its Current replicas are equal. Down must follow.
// Without that record the next holder goes on with one replica, and rebuilds the others.
func (m *Mirrors) Close(ctx context.Context, h handle.Handle) error {
	return m.node.volumes.with(ctx, h, func(v *volume) error { return v.close(ctx) })
}

func (v *volume) close(ctx context.Context) error {
	n := v.node
	view, err := n.view(v.handle)
	if err != nil || view.Away != nil {
		return errors.Join(err, view.Away)
	}
	ctx, cancel := context.WithTimeout(ctx, 2*n.Timeout)
	defer cancel()
	if err := v.flush(ctx, view.Gate); err != nil {
		return err
	}
	devices, err := n.devices.Devices(v.file.Load())
	if err != nil {
		return err
	}
	if devices.Contain(gate.Troubled) {
		return errors.New("a replica has just failed a request")
	}
	if err := n.devices.End(ctx, view.Gate); err != nil {
		return err
	}
	discarded := n.devices.MayHaveDiscarded(view.Gate)
	return v.update(ctx, func(status *v1alpha1.VolumeMirrorStatus) { policy.MarkClosed(status, discarded) })
}

// Down fails all I/O of the volume for good, and disconnects it. Its gate stays until Release.
func (m *Mirrors) Down(ctx context.Context, h handle.Handle) error {
	return m.node.volumes.with(ctx, h, func(v *volume) error { return v.down(ctx) })
}

func (v *volume) down(ctx context.Context) error {
	v.idleVersion = ""
	v.checkpoints.notBefore = time.Time{}
	if err := v.jobs.stop(ctx); err != nil {
		return err
	}
	if v.file.Load() != nil {
		// A state without members is never repaired, so the next plugin goes on from here.
		if err := v.file.Change((*record.State).EndAllLegs); err != nil {
			return err
		}
		if err := v.disconnectAll(ctx); err != nil {
			return err
		}
	}
	if err := v.layout.TearDown(ctx, v.handle.UID); err != nil {
		return err
	}
	return v.file.Remove()
}

func (v *volume) disconnectAll(ctx context.Context) error {
	watched := v.node.Objects.Watched(v.handle)
	// Only the node of a pod keeps its attachments until it has disconnected.
	forPods := watched != nil && watched.Status.Holder.Published
	return async.ForEach(v.file.Load().Legs(), func(leg *record.Leg) error {
		if forPods && policy.IsAttachedAs(watched, *leg, v1alpha1.ReplicaCurrent) {
			return v.node.Links.Disconnect(ctx, *leg, legs.Admitted)
		}
		return v.node.Links.Disconnect(ctx, *leg, legs.Fenced)
	})
}

// Release removes the gates of a volume that have ended, except those whose device node a pod still has.
func (m *Mirrors) Release(h handle.Handle, podHas func(node string) bool) error {
	return m.node.devices.RemoveEnded(h.UID, podHas)
}
