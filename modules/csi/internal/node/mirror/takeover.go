package mirror

import (
	"context"
	"errors"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
)

// ErrLostWrites means that the replicas may lack writes which the pods of a second node believe in.
var ErrLostWrites = errors.New("its replicas have lost their write caches, and with them writes that were not flushed")

// Succession describes a second node that has become the holder while its pods use the volume.
type Succession struct {
	// Holder is the ID by which the node has the volume.
	Holder string
	Params initiator.Params
	// Front is the queue that the pods have open. It has no path, and holds all I/O that the last holder has not completed.
	Front string
	// LostCaches is status.lostCaches as it was when the pods got that queue.
	LostCaches int32
}

// TakeOver puts a mirror under the front, which releases its I/O. It does nothing until the node is admitted to the replicas.
func (m *Mirrors) TakeOver(ctx context.Context, h handle.Handle, s Succession) error {
	return m.node.volumes.with(ctx, h, func(v *volume) error {
		o, err := v.get(ctx, s.Holder)
		if err != nil || !policy.IsAdmitted(o) {
			return err
		}
		return opening{v: v, holder: s.Holder, params: s.Params, front: s.Front, lostCaches: &s.LostCaches}.forPods(ctx)
	})
}
