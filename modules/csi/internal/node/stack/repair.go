package stack

import (
	"context"
	"errors"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/attachment"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
)

// Repair keeps a volume as its record says, beside any call about it. It returns why the stack has failed, or "".
func (h *Host) Repair(ctx context.Context, v layer.Volume) (failure string, err error) {
	s := &Stack{Host: h, Volume: v}
	var st *layer.State
	err = s.withLink(ctx, func() (err error) {
		// Only under the lock is the record that of the present layers.
		if s, err = h.Open(v); err == nil && (s.found || s.replicated) {
			if s.staged() && !s.dataset { // a repair may unmount a dataset
				s.table = &h.recent
			}
			if st, err = s.repair(ctx); err == nil {
				err = errors.Join(s.insertMirror(ctx, st), secondNode{s}.leaveOrigin(ctx, st))
			}
			if failure := (holder{s}).serve(ctx); failure != nil {
				s.Log.Error(failure, "the relay of a volume could not be reconciled", "volume", s.ID)
			}
		}
		return err
	})
	if err != nil || !s.staged() {
		return "", err
	}
	if !s.dataset || st.Away == nil {
		s.ask(ctx, st, false)
	}
	if s.block && st.Away == nil {
		err = s.expandForReaders(ctx, st)
	}
	s.limitReadAhead(st)
	return st.Failure, errors.Join(err, s.reportIfUnguarded(ctx, st))
}

// expandForReaders has the upper layers of a raw volume follow its link. kubelet expands no volume on a node where pods only read it.
func (s *Stack) expandForReaders(ctx context.Context, st *layer.State) error {
	if st.BelowGuard.Size > st.Device.Size {
		ctx, cancel := context.WithTimeout(ctx, s.Patience) // the next repair may be a failover
		defer cancel()
		st.Device = st.BelowGuard
		if err := s.guard().Expand(ctx, st, 0); err != nil {
			return err
		}
	}
	return s.raw().Expand(ctx, st, 0)
}

// FailOver is the part of Repair that releases the I/O of a mirror which has lost a leg.
func (h *Host) FailOver(ctx context.Context, v layer.Volume) (failure string, err error) {
	unlock, err := h.linkLocks.lock(ctx, v.ID)
	if err != nil {
		return "", err
	}
	defer unlock()
	if failure, err = h.mirrors.FailOver(ctx, v.Handle()); err != nil {
		h.Log.Error(err, "a mirror is not repaired yet", "volume", v.ID)
	}
	return failure, nil
}

// examine repairs the link of a finished stage, and asks its filesystem how it is.
func (s *Stack) examine(ctx context.Context, thorough bool) (*layer.State, error) {
	st, err := s.repairLink(ctx)
	if err == nil && s.staged() {
		s.ask(ctx, st, thorough)
	}
	return st, err
}

func (s *Stack) repairLink(ctx context.Context) (st *layer.State, err error) {
	err = s.withLink(ctx, func() (err error) {
		st, err = s.repair(ctx)
		return err
	})
	return st, err
}

// repair connects again, or ends a stack whose I/O may never land. It is called with the lock of the link.
// Storage that stays away is no error; the State says so.
func (s *Stack) repair(ctx context.Context) (*layer.State, error) {
	if s.isRelayed() {
		return secondNode{s}.repair(ctx)
	}
	if s.replicated {
		failure, err := s.mirrored().Repair(ctx)
		if err != nil {
			return nil, err
		}
		return s.observeFailed(failure)
	}
	st, err := s.Observe()
	if err != nil || !s.found || !st.Exists() {
		return st, err
	}
	if s.dataset {
		if st.Away = s.probe(ctx, st); st.Away != nil {
			if why := s.askAttachment(ctx).End(); why != "" {
				return s.end(ctx, why)
			}
		}
		return st, nil
	}
	direct := s.direct()
	why, err := direct.Repair(ctx, st, func(portals []initiator.Portal) error {
		s.record.Portals = portals
		return s.save(s.record)
	})
	s.keep(direct)
	if why != "" {
		return s.end(ctx, why)
	} else if err != nil {
		s.Log.Error(err, "a connection is degraded", "volume", s.ID)
	}
	return s.Observe()
}

// keep copies what a connect may have changed.
func (s *Stack) keep(d *link.Direct) {
	s.record.Portals, s.record.TargetKey, s.request.Publish.Attachment = d.Portals, d.TargetKey, d.Attachment
}

// observeFailed is Observe with the cause of the failure, unless that is empty.
func (s *Stack) observeFailed(why string) (*layer.State, error) {
	st, err := s.Observe()
	if err == nil && why != "" {
		st.Failure = why
	}
	return st, err
}

// ask adds what the filesystem says of itself.
func (s *Stack) ask(ctx context.Context, st *layer.State, thorough bool) {
	s.mounted().Ask(ctx, st, thorough, func() bool { return !s.dataset && s.probe(ctx, st) == nil })
}

// end cuts the stack. Its I/O would otherwise wait for ever, and a pod that waits for it could not be stopped.
func (s *Stack) end(ctx context.Context, why string) (*layer.State, error) {
	s.Log.Info("disconnecting a volume; its I/O fails, and its pods must be restarted", "volume", s.ID, "reason", why)
	if err := s.cut(ctx); err != nil {
		return nil, err
	}
	return s.observeFailed(why)
}

// endIfDetached is for storage that is away although its controller is live. It returns nil while the attachment lives.
func (s *Stack) endIfDetached(ctx context.Context) (st *layer.State, err error) {
	if why := s.askAttachment(ctx).End(); why != "" {
		err = s.withLink(ctx, func() (err error) {
			st, err = s.end(ctx, why)
			return err
		})
	}
	return st, err
}

// askAttachment returns the zero State when the control plane does not answer.
func (s *Stack) askAttachment(ctx context.Context) (a attachment.State) {
	if !s.replicated { // only its replicas have attachments
		a, _ = s.links.AskAttachment(ctx, s.Volume, s.record.AttachmentID)
	}
	return a
}

// Paths lists the connections of all volumes.
func (h *Host) Paths() ([]initiator.Path, error) { return h.Initiator.Paths(identity.IsHostNQN) }
