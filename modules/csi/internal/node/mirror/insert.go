package mirror

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// Insert puts a mirror under a device that pods use, if this node holds one for the volume by that ID. Nothing is
// rebuilt before all I/O passes through it. Without a device it records that the pods must be restarted.
func (m *Mirrors) Insert(ctx context.Context, h handle.Handle, holder string, params initiator.Params, front string) error {
	watched := m.Objects.Watched(h)
	switch {
	case !m.heldBy(watched, holder), front == "" && watched.Status.NeedsRestart:
		return nil
	case front == "":
		o := watched.DeepCopy()
		o.Status.NeedsRestart = true
		return m.Objects.Update(ctx, o)
	}
	return m.with(ctx, h, func(v *volume) error {
		if err := retryConflicts(func() error { return v.open(ctx, holder, params, front) }); err != nil {
			return err
		}
		v.Log.Info("putting a mirror under a volume", "volume", v.Name)
		return v.converge(ctx)
	})
}

// checkFront covers an expansion at the same time: the mirror must neither shrink the device nor exceed its leg.
func (v *volume) checkFront(ctx context.Context, name string, leg Leg, size int64) error {
	front, err := v.device(name)
	switch {
	case err != nil:
		return err
	case !leg.Origin || front.Size > size:
		return fmt.Errorf("%s has %d bytes of the first replica, and the mirror would have %d of replica %s", name, front.Size, size, leg.Name)
	}
	ctx, cancel := context.WithTimeout(ctx, v.Patience)
	defer cancel()
	return v.Links.Grow(ctx, leg, size)
}

// Front names the device that the open mirror of this holder was put under; it is empty if there is none.
func (m *Mirrors) Front(h handle.Handle, holder string) string {
	if s := m.stateOf(h); s.open() && s.Holder == holder {
		return s.Front
	}
	return ""
}

// Has reports whether anything of a volume's mirror is on this node, or is to be for a rebuild.
func (m *Mirrors) Has(h handle.Handle) bool {
	watched := m.Objects.Watched(h)
	return m.stateOf(h) != nil || watched != nil && !watched.Status.Holder.Published
}

// Holds reports whether the volume has a mirror whose holder has this ID. A watch that is behind can only miss
// one that this node has not opened yet, and which so has no other current replica than its origin.
func (m *Mirrors) Holds(ctx context.Context, h handle.Handle, holder string) (_ bool, err error) {
	all := m.Objects.Held()
	o := all[h]
	if all == nil {
		if o, err = m.Objects.Get(ctx, h); meta.IsNoMatchError(err) || apierrors.IsForbidden(err) {
			return false, nil // the chart is older than mirrors
		}
	}
	return o != nil && o.Status.Holder != nil && o.Status.Holder.ID == holder, err
}
