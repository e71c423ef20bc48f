package stack

import (
	"context"
	"errors"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/quiesce"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// Locate implements quiesce.Stacks. It asks the storage first, since a flush that waits for it cannot be interrupted.
func (h *Host) Locate(ctx context.Context, volume handle.Handle) (none quiesce.Target, _ error) {
	s, err := h.Open(layer.VolumeOf(volume))
	if err != nil {
		return none, err
	}
	st, err := s.Observe()
	switch {
	case err != nil, !s.found && !s.unreadable && !st.Exists():
		return none, err
	case !s.staged():
		return none, errors.New("the volume is not completely staged")
	case st.Failure != "":
		return none, errors.New(st.Failure)
	}
	if err := s.probe(ctx, st); err != nil {
		return none, err
	}
	if !s.block {
		return quiesce.Target{Path: st.Mount.Path, Number: st.Mount.Number, Encrypted: st.Encrypted}, nil
	}
	mapping := st.Queue.Name
	if mapping == "" && s.replicated {
		view, err := s.mirrors.Observe(volume)
		mapping = view.Gate.Name
		if err != nil {
			return none, err
		}
	}
	return quiesce.Target{Path: st.Device.Path, Number: st.Device.Number, Raw: true, Encrypted: st.Encrypted, Mapping: mapping}, nil
}

// WithDevice implements limits.Stacks.
func (h *Host) WithDevice(ctx context.Context, volume handle.Handle, do func(blockdev.Number) error) error {
	v := layer.VolumeOf(volume)
	unlock, err := h.linkLocks.lock(ctx, v.ID)
	if err != nil {
		return err
	}
	defer unlock()
	s, err := h.Open(v)
	if err != nil || !s.staged() || s.dataset {
		return err
	}
	switch st, err := s.Observe(); {
	case err != nil, st.Failure != "":
		return err
	case st.Away == nil:
		return do(st.Device.Number)
	case len(st.Blocks) > 0 && (s.replicated || st.Queue.Name != ""):
		return do(st.Blocks[len(st.Blocks)-1].Number) // those of the device mapper outlast an outage
	default:
		return layer.Errorf(layer.ErrAway, "%v", st.Away)
	}
}
