package relayed

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/relay"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// Request is what this node asks of the holder for one stage of a volume.
type Request struct {
	staging.Relay
	Objects relay.Objects
	Volume  handle.Handle
	// StageID is the ID by which the node has the volume.
	NodeID, StageID string
	// Key is nil on a node that cannot authenticate.
	Key *nodekey.Key
}

// user returns the holder or the second node if that is this stage, and nil otherwise. o may be nil.
func (r Request) user(o *v1alpha1.VolumeMirror) *v1alpha1.MirrorHolder {
	if o == nil {
		return nil
	}
	if user := model.Of(o).User(r.NodeID); user != nil && user.ID == r.StageID {
		return user
	}
	return nil
}

// IsSecond reports whether the stage is that of the mirror's second node, and may write. o may be nil.
func (r Request) IsSecond(o *v1alpha1.VolumeMirror) bool {
	own := r.user(o)
	return own.Stays() && own == o.Status.SecondNode
}

// hasHolder is false while the holder changes. Nobody may write the status then but the controllers.
func hasHolder(o *v1alpha1.VolumeMirror) bool {
	return o.Status.Holder != nil && !o.Status.Holder.Releasing
}

// Progress is how far the second node has got.
type Progress int

// The node has no device over the relay yet, has one that works, or has one whose I/O waits.
const (
	Asking Progress = iota
	Connected
	Lost
)

// Write records the request if this is the second node, and returns the object, which may be nil.
func (r Request) Write(ctx context.Context, progress Progress) (latest *v1alpha1.VolumeMirror, _ error) {
	err := relay.Change(ctx, r.Objects, r.Volume, func(o *v1alpha1.VolumeMirror) bool {
		latest = o
		if !r.IsSecond(o) || !hasHolder(o) {
			return false
		}
		wanted := &v1alpha1.RelayRequest{ID: r.ID, LostCaches: r.LostCaches, Connected: progress == Connected, Lost: progress == Lost}
		if r.Key != nil && o.Status.SecondNode.Authentication != v1alpha1.AuthenticationOff {
			wanted.HostPublicKey = v1alpha1.PublicKey(r.Key.Public())
		}
		changed := !ptr.Equal(o.Status.RelayRequest, wanted)
		o.Status.RelayRequest = wanted
		return changed
	})
	return latest, err
}

// Withdraw follows the unstage of the volume.
func (r Request) Withdraw(ctx context.Context) error {
	return relay.Change(ctx, r.Objects, r.Volume, func(o *v1alpha1.VolumeMirror) bool {
		asked := o.Status.RelayRequest != nil
		o.Status.RelayRequest = nil
		return asked && r.IsSecond(o) && hasHolder(o)
	})
}

// Unanswered returns why there is no relay to connect to, or nil. o may be nil.
func (r Request) Unanswered(o *v1alpha1.VolumeMirror) error {
	if !r.IsSecond(o) || !hasHolder(o) {
		return errors.New("its holder is changing")
	}
	holder, answer := o.Status.Holder.NodeID, o.Status.Relay
	switch {
	case answer == nil || answer.ID != r.ID:
		return fmt.Errorf("node %s holds it, and has not begun to relay it; that needs the volume staged there, and a running plugin", holder)
	case answer.Error != "":
		return fmt.Errorf("node %s holds it, and cannot relay it: %s", holder, answer.Error)
	case answer.TargetPublicKey == "" && o.Status.SecondNode.Authentication == v1alpha1.AuthenticationRequired:
		return fmt.Errorf("authentication is required, and node %s relays it without", holder)
	}
	return nil
}
