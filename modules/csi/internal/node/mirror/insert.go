package mirror

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Insert puts a mirror under front, a device that pods use, if this node holds a mirror for the volume by that ID.
// Nothing is rebuilt before all I/O passes through the mirror. If front is empty, Insert records that the pods must be restarted.
func (m *Mirrors) Insert(ctx context.Context, h handle.Handle, holder string, params initiator.Params, front string) error {
	watched := m.node.Objects.Watched(h)
	if !policy.HeldBy(watched, m.node.NodeID, holder) {
		return nil
	}
	if front == "" {
		if watched.Status.NeedsRestart {
			return nil
		}
		o := watched.DeepCopy()
		o.Status.NeedsRestart = true
		return m.node.Objects.Update(ctx, o)
	}
	return m.node.volumes.with(ctx, h, func(v *volume) error {
		op := opening{v: v, holder: holder, params: params, front: front}
		if err := retryChanges(func() error { return op.run(ctx) }); err != nil {
			return err
		}
		v.log.Info("putting a mirror under a volume")
		return v.converge(ctx)
	})
}

// fitFront deals with an expansion at the same time: the mirror must neither shrink the front nor exceed its first leg.
func (op opening) fitFront(ctx context.Context, first record.Leg, size int64) error {
	n := op.v.node
	front, err := n.devices.Device(op.front)
	if err != nil {
		return err
	}
	relayed := op.lostCaches != nil
	if !first.Origin && !relayed || front.Size > size {
		return fmt.Errorf("%s has %d bytes of the first replica, and the mirror would have %d of replica %s", op.front, front.Size, size, first.Name)
	}
	ctx, cancel := context.WithTimeout(ctx, n.Timeout)
	defer cancel()
	return n.Links.Grow(ctx, first, size)
}

// Front returns the name of the device that this holder's open mirror was put under. It is empty if there is none.
func (m *Mirrors) Front(h handle.Handle, holder string) string {
	if s := m.node.volumes.stateOf(h); s.Open() && s.Holder == holder {
		return s.Front
	}
	return ""
}

// Has reports whether anything of a volume's mirror is on this node, or is to be for a rebuild or a verification.
func (m *Mirrors) Has(h handle.Handle) bool {
	watched := m.node.Objects.Watched(h)
	heldForJob := watched != nil && !watched.Status.Holder.Published
	return heldForJob || m.node.volumes.stateOf(h) != nil
}

// Holds reports whether the volume has a mirror whose holder or second node has this ID. A watch that is behind can only miss a mirror
// that this node has not opened yet, and which therefore has no other Current replica than its origin.
func (m *Mirrors) Holds(ctx context.Context, h handle.Handle, holder string, mayBeSecond bool) (_ bool, err error) {
	held := m.node.Objects.Held()
	o := held[h]
	if held == nil || mayBeSecond && o == nil {
		o, err = m.node.Objects.Get(ctx, h)
	}
	if meta.IsNoMatchError(err) || apierrors.IsForbidden(err) {
		return false, nil // the chart is older than mirrors
	}
	has := func(user *v1alpha1.MirrorHolder) bool { return user != nil && user.ID == holder }
	return o != nil && (has(o.Status.Holder) || has(o.Status.SecondNode)), err
}
