package stack

import (
	"context"
	"errors"

	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/mounts"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// Stack is one volume during one call. It chooses the layers and keeps their order and the staging record.
type Stack struct {
	*Host
	layer.Volume
	// record is zero unless found. unreadable: there is a file, which is no record.
	record            staging.Record
	found, unreadable bool
	// path, block and dataset come from the record, or else from the call. A client has a shared volume as a dataset.
	path           string
	block, dataset bool
	// replicated: its link is a mirror.
	replicated bool
	// request is zero outside of a stage and a publish.
	request layer.Request
	// table is where the mounts are read from.
	table mounts.Table
}

// Open loads the volume's record. A corrupt one counts as none, since the kernel shows all that a call needs.
func (h *Host) Open(v layer.Volume) (*Stack, error) {
	s := &Stack{Host: h, Volume: v, table: h.Filesystems}
	record, found, err := h.Records.Load(v.ID)
	if s.unreadable = errors.Is(err, staging.ErrCorrupt); s.unreadable {
		h.Log.Error(err, "going on without the staging record", "volume", v.ID)
	} else if err != nil {
		return nil, err
	}
	if found {
		s.use(record)
	} else if v.Handle().Shared {
		s.dataset = true
	} else {
		s.replicated = v.CreatedAsMirror() || h.mirrors.Has(v.Handle())
		secondNode{s}.recall()
	}
	return s, nil
}

func (s *Stack) use(r staging.Record) {
	r = s.underMirror(r)
	s.record, s.found, s.replicated = r, true, r.Mirrored
	s.path, s.block, s.dataset = r.StagingPath, r.Block, r.Identity == initiator.Identity{} && !s.replicated
}

func (s *Stack) save(r staging.Record) error {
	s.recent.Invalidate()
	err := s.Records.Save(s.underMirror(r))
	if err == nil {
		s.use(r)
	}
	return err
}

// Observe reads all layers, from the bottom up.
func (s *Stack) Observe() (*layer.State, error) {
	st := &layer.State{}
	for _, l := range s.layers() {
		if err := l.Observe(st); err != nil {
			return nil, err
		}
	}
	return st, nil
}

// withLink runs do under the lock of the link.
func (s *Stack) withLink(ctx context.Context, do func() error) error {
	unlock, err := s.linkLocks.lock(ctx, s.ID)
	if err != nil {
		return err
	}
	defer unlock()
	if s.found && s.block {
		// The monitor may just have moved the volume to a relay, or taken it over.
		if now, found, err := s.Records.Load(s.ID); err == nil && found && now.Relay != s.record.Relay {
			s.use(now)
		}
	}
	if s.found && !s.replicated && s.underMirror(s.record).Mirrored {
		s.use(s.record) // the monitor has just put a mirror in
	}
	return do()
}

// job names the work on the upper layers that may outlive its call.
func (s *Stack) job() string { return "format, check and mount of " + s.ID }
