package stack

import (
	"context"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/attachment"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// Repair keeps a volume as its record says, beside any call about it. It returns why the stack has failed, or "".
func (h *Host) Repair(ctx context.Context, v Volume) (failure string, err error) {
	s := &Stack{Host: h, Volume: v}
	var st *State
	err = s.withLink(ctx, func() (err error) {
		// Only under the lock is the record that of the present layers.
		if s, err = h.Open(v); err == nil && (s.found || s.replicated) {
			if st, err = s.repair(ctx); err == nil {
				err = s.insertMirror(ctx, st)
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
		// kubelet expands no volume on a node where pods only read it.
		err = raw{s}.expand(ctx, st, 0)
	}
	return st.Failure, err
}

// ReportFailure has an event on the claim say why a stack has failed. An attachment that has ended takes no report.
func (h *Host) ReportFailure(ctx context.Context, v Volume, failure string) error {
	s, err := h.Open(v)
	if err != nil || !s.found {
		return err
	}
	if s.replicated {
		return h.mirrors.ReportFailure(ctx, v.handle(), s.record.AttachmentID, failure)
	}
	a, err := h.Attachments.Get(ctx, v.UID, s.record.AttachmentID)
	if err != nil || a.Ended {
		return err
	}
	return h.Attachments.ReportFailure(ctx, a.Ref, failure)
}

// examine repairs the link of a finished stage, and asks its filesystem how it is.
func (s *Stack) examine(ctx context.Context, thorough bool) (*State, error) {
	st, err := s.repairLink(ctx)
	if err == nil && s.staged() {
		s.ask(ctx, st, thorough)
	}
	return st, err
}

func (s *Stack) repairLink(ctx context.Context) (st *State, err error) {
	err = s.withLink(ctx, func() (err error) {
		st, err = s.repair(ctx)
		return err
	})
	return st, err
}

// repair connects again, or ends a stack whose I/O may never land. It is called with the lock of the link.
// Storage that stays away is no error; the State says so.
func (s *Stack) repair(ctx context.Context) (*State, error) {
	if s.replicated {
		return mirrored{s}.repair(ctx)
	}
	st, err := s.Observe()
	if err != nil || !s.found || !st.exists() {
		return st, err
	}
	if s.dataset {
		st.Away = s.probe(ctx, st)
	}
	switch why, err := s.repairFabric(ctx, st); {
	case why != "":
		return s.end(ctx, why)
	case s.dataset:
		return st, nil
	case err != nil:
		s.Log.Error(err, "a connection is degraded", "volume", s.ID)
	}
	return s.Observe()
}

// repairFabric connects again, unless it returns why no I/O may land any more.
func (s *Stack) repairFabric(ctx context.Context, st *State) (ended string, err error) {
	var a attachment.State
	if st.Away != nil {
		a, _ = s.askAttachment(ctx)
	}
	if ended = endOf(a); ended != "" || s.dataset {
		return ended, nil
	}
	return "", s.reconnect(ctx, st, a)
}

// reconnect makes a new connection only under a queue: any other stack would not get the new namespace.
func (s *Stack) reconnect(ctx context.Context, st *State, a attachment.State) error {
	switch resumes := st.queue.Name != "" && s.record.Params.WaitsForever(); {
	case resumes && s.moved(a.Portals):
		if err := s.Initiator.Drop(ctx, s.NQN(), st.paths); err != nil {
			return err
		}
		s.record.Portals = a.Portals
		if err := s.save(s.record); err != nil {
			return err
		}
		fallthrough
	case resumes && len(st.paths) == 0:
		ctx, cancel := context.WithTimeout(ctx, 3*s.Patience) // a controller that reconnects is the kernel's to wait for
		defer cancel()
		_, err := s.upLink(ctx)
		if err == nil {
			s.Log.Info("connected again", "volume", s.ID)
		}
		return err
	case st.queue.Name != "" && st.namespace.Name != "":
		if err := (queue{s}).follow(ctx, st); err != nil {
			return err
		}
	}
	return fabric{s}.maintain(ctx)
}

// endOf says why no I/O of an attachment may land any more, or "".
func endOf(a attachment.State) string {
	switch {
	case a.Ended:
		return "its attachment has ended"
	case a.LostCache != "":
		return "its storage node was restarted uncleanly, and may have lost writes that were not flushed"
	}
	return ""
}

// end cuts the stack. Its I/O would otherwise wait for ever, and a pod that waits for it could not be stopped.
func (s *Stack) end(ctx context.Context, why string) (*State, error) {
	s.Log.Info("disconnecting a volume; its I/O fails, and its pods must be restarted", "volume", s.ID, "reason", why)
	if err := s.cut(ctx); err != nil {
		return nil, err
	}
	st, err := s.Observe()
	if err == nil {
		st.Failure = why
	}
	return st, err
}

// endIfDetached is for storage that is away although its controller is live. It returns nil while the attachment lives.
func (s *Stack) endIfDetached(ctx context.Context) (st *State, err error) {
	a, _ := s.askAttachment(ctx)
	if why := endOf(a); why != "" {
		err = s.withLink(ctx, func() (err error) {
			st, err = s.end(ctx, why)
			return err
		})
	}
	return st, err
}

// askAttachment returns the zero State when the control plane does not answer. Without a record it
// asks for any attachment of the volume to this node.
func (s *Stack) askAttachment(ctx context.Context) (a attachment.State, known bool) {
	if s.replicated {
		return a, false // only its replicas have attachments
	}
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	a, err := s.Attachments.Get(ctx, s.UID, s.record.AttachmentID)
	if err != nil {
		s.Log.Error(err, "the attachment of a volume is not known", "volume", s.ID)
		return attachment.State{}, false
	}
	if !a.Ended {
		s.attachment = a.Ref
	}
	return a, true
}

// Paths lists the connections of all volumes.
func (h *Host) Paths() ([]initiator.Path, error) { return h.Initiator.Paths(identity.IsHostNQN) }
