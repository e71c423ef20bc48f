package stack

import (
	"context"

	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/relay"
)

// holder keeps the relay of a replicated volume in step with its mirror. Its methods are called with the lock of the link,
// except for leave.
type holder struct{ s *Stack }

func (h holder) mayRelay() bool {
	return h.s.Relays != nil && h.s.replicated && (h.s.block || !h.s.found)
}

func (h holder) volume() (relay.Volume, error) {
	s := h.s
	view, err := s.mirrors.Observe(s.Handle())
	v := relay.Volume{Handle: s.Handle(), Holder: s.record.AttachmentID, Away: view.Away, Storage: view.Storage}
	if gate := view.Gate; gate.Name != "" {
		v.Gate = initiator.Device{Name: gate.Node(), Path: gate.Path, Number: gate.Number, Size: gate.Size}
	}
	return v, err
}

// serve answers the request of a second node.
func (h holder) serve(ctx context.Context) error {
	if !h.mayRelay() || !h.s.found {
		return nil
	}
	v, err := h.volume()
	if err != nil {
		return err
	}
	return h.s.Relays.Serve(ctx, v)
}

// stop ends the relay. The I/O of the second node waits from then on.
func (h holder) stop(ctx context.Context) error {
	if !h.mayRelay() {
		return nil
	}
	v, err := h.volume()
	if err != nil {
		return err
	}
	return h.s.Relays.Stop(ctx, v)
}

// close stops the mirror in order, if it can. The relay ends first, since no write may follow the last flush.
func (h holder) close(ctx context.Context) error {
	if err := h.stop(ctx); err != nil {
		return err
	}
	if !h.s.isRelayed() {
		h.s.mirrored().Close(ctx)
	}
	return nil
}

// leave follows an unstage, and lets the other node of the volume go on without this one. If that fails, the detach has the same effect.
func (h holder) leave(ctx context.Context) {
	s := h.s
	if !h.mayRelay() {
		return
	}
	err := s.Relays.Leave(ctx, s.Handle(), s.record.AttachmentID)
	if err == nil && s.isRelayed() {
		err = s.relayed().Request.Withdraw(ctx)
	}
	if err != nil {
		s.Log.Error(err, "a second node may wait until the volume is detached from this one", "volume", s.ID)
	}
}
