// Package relayed is the link of a replicated volume on its second node, which reaches the mirror through the holder. When
// this node becomes the holder, it puts its own mirror under the queue that its pods have open:
//
//	before:  the holder's relay → fabric → queue → …
//	after:   legs → mirror → queue, as the front → …
package relayed

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror"
	"github.com/distort-io/distort/modules/csi/internal/node/relay"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
)

// pollInterval is how often a stage reads whether the holder has answered.
const pollInterval = 250 * time.Millisecond

// Mirrors keep the devices of a holder; mirror.Mirrors is one.
type Mirrors interface {
	TakeOver(context.Context, handle.Handle, mirror.Succession) error
	Down(context.Context, handle.Handle) error
}

// Layer is one volume.
type Layer struct {
	layer.Volume
	Request Request
	Links   *link.Node
	Mirrors Mirrors
	Params  initiator.Params
}

var _ layer.Link = Layer{}

// link has no portals without a mirror whose relay answers the request.
func (l Layer) link(o *v1alpha1.VolumeMirror) link.Relayed {
	id := l.Request.ID
	c := link.Connection{
		AttachmentID: id, HostNQN: identity.AttachmentHostNQN(l.Links.NodeID, id), Namespace: relay.Namespace(l.UID),
		Params: l.Params.WithoutTimeouts(), // the I/O must outlast a handover
	}
	if o != nil && l.Request.Unanswered(o) == nil {
		c.Portals = []initiator.Portal{relay.PortalOf(o.Status.Relay)}
		c.TargetKey = string(o.Status.Relay.TargetPublicKey)
		c.TLS = v1alpha1.SecurityOf(o).TLS
	}
	return l.Links.Relayed(l.Volume, l.Request.StageID, c)
}

// Observe implements layer.Layer.
func (l Layer) Observe(st *layer.State) error { return l.link(nil).Observe(st) }

// Up implements layer.Layer.
func (l Layer) Up(ctx context.Context, st *layer.State) error {
	var o *v1alpha1.VolumeMirror
	var missing error
	err := wait.PollUntilContextTimeout(ctx, pollInterval, l.Links.Patience, true, func(ctx context.Context) (_ bool, err error) {
		o, err = l.Request.Write(ctx, Asking)
		if err != nil {
			return false, err
		}
		missing = l.Request.Unanswered(o)
		return missing == nil || !l.Request.IsSecond(o), nil
	})
	if err == nil && missing == nil {
		st.Away = nil
		err = l.link(o).Up(ctx, st)
	}
	if err := errors.Join(missing, err); err != nil {
		// Whatever the holder has answered, kubelet must call again or unstage.
		return layer.Errorf(layer.ErrAway, "volume %s: %v", l.ID, err)
	}
	return nil
}

// Connect is for a mirror whose relay answers the request. It leaves the queue as it is.
func (l Layer) Connect(ctx context.Context, o *v1alpha1.VolumeMirror) error {
	if err := l.link(o).Connect(ctx); err != nil {
		return fmt.Errorf("reach the relay of node %s: %w", o.Status.Holder.NodeID, err)
	}
	return nil
}

// Repair follows the relay, or takes the volume over. It returns why no I/O may land any more, or "".
func (l Layer) Repair(ctx context.Context, st *layer.State) (ended string, _ error) {
	o, err := l.Request.Objects.Get(ctx, l.Handle())
	if err != nil {
		return "", err
	}
	own := l.Request.user(o)
	switch {
	case !own.Stays():
		return "its attachment has ended", nil
	case st.Queue.Name == "":
		return "", nil // kubelet calls Up again
	case o.Status.LostCaches != l.Request.LostCaches:
		return mirror.ErrLostWrites.Error(), nil
	case own == o.Status.Holder:
		return l.takeOver(ctx, st)
	}
	return "", l.follow(ctx, o, st)
}

func (l Layer) takeOver(ctx context.Context, st *layer.State) (ended string, _ error) {
	if err := l.link(nil).Part(ctx); err != nil {
		return "", err
	}
	err := l.Mirrors.TakeOver(ctx, l.Handle(), mirror.Succession{
		Holder: l.Request.StageID, Params: l.Params, Front: st.Queue.Name, LostCaches: l.Request.LostCaches,
	})
	if errors.Is(err, mirror.ErrLostWrites) {
		return err.Error(), nil
	}
	return "", err
}

// follow also tells distort-manager whether the relay works, which hands the volume over if the holder is lost.
func (l Layer) follow(ctx context.Context, o *v1alpha1.VolumeMirror, st *layer.State) error {
	link := l.link(o)
	if l.Request.Unanswered(o) != nil {
		_, err := l.Request.Write(ctx, Lost)
		return errors.Join(err, link.Part(ctx))
	}
	if !slices.ContainsFunc(st.Paths, initiator.Path.Live) { // before the connect, which takes its time with a dead holder
		if _, err := l.Request.Write(ctx, Lost); err != nil {
			return err
		}
	}
	if err := link.Follow(ctx, st); err != nil {
		return fmt.Errorf("reach the relay of node %s: %w", o.Status.Holder.NodeID, err)
	}
	now := &layer.State{}
	if err := link.Observe(now); err != nil {
		return err
	}
	if now.Away != nil {
		_, err := l.Request.Write(ctx, Lost)
		return err
	}
	if err := link.LeaveOrigin(ctx); err != nil {
		return err
	}
	_, err := l.Request.Write(ctx, Connected)
	return err
}

// Expand implements layer.Layer.
func (l Layer) Expand(ctx context.Context, st *layer.State, atLeast int64) error {
	return l.link(nil).Expand(ctx, st, atLeast)
}

// Down implements layer.Layer. It also ends what a takeover has begun.
func (l Layer) Down(ctx context.Context) error {
	link := l.link(nil)
	if err := errors.Join(link.LeaveOrigin(ctx), link.Down(ctx)); err != nil {
		return err
	}
	return l.Mirrors.Down(ctx, l.Handle())
}

// Holding implements layer.Holder.
func (l Layer) Holding(ctx context.Context, namespace initiator.Device, do func() error) error {
	return l.Links.Holding(ctx, namespace, do)
}

// Release implements layer.Link.
func (l Layer) Release(shown layer.Shown) error { return l.link(nil).Release(shown) }
