package stack

import (
	"context"
	"errors"

	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// A volume that is staged may get a mirror, to be migrated or replicated. Its connection then becomes the mirror's
// first leg, and its queue, which pods have open, becomes the mirror's top device:
//
//	before:  fabric → queue → …
//	after:   fabric → the leg's queue → mirror → queue, as the front → …

// insertMirror does that for a stack that works. It is called with the lock of the link.
func (s *Stack) insertMirror(ctx context.Context, st *layer.State) error {
	if s.replicated || s.dataset || !s.staged() || st.Away != nil || st.Failure != "" {
		return nil //nolint:nilerr // a connection that is away is repaired first
	}
	front := st.Queue.Name
	if s.lacksGuard(st) {
		front = "" // with a mirror, a pod could crash the node; so the mirror waits for a restart
	}
	err := s.mirrors.Insert(ctx, s.Handle(), s.record.AttachmentID, s.record.Params, front)
	if s.underMirror(s.record).Mirrored {
		err = errors.Join(err, s.save(s.record))
	}
	return err
}

// underMirror removes the connection from the record of a stack that has a mirror.
func (s *Stack) underMirror(r staging.Record) staging.Record {
	if s.Handle().Shared {
		return r // a mirror of this name is below its server
	}
	hasFront := s.mirrors.Front(s.Handle(), r.AttachmentID) != ""
	if hasFront {
		r.Relay = staging.Relay{}
	}
	r.Mirrored = r.Mirrored || s.CreatedAsMirror() || hasFront
	if r.Mirrored {
		r.Identity, r.Portals, r.TargetKey, r.TLS = initiator.Identity{}, nil, "", false
	}
	return r
}

// followMirror corrects a publish context from before the volume got its mirror. Kubernetes keeps that while the
// volume is attached, and writes to the one replica that it names would miss the others.
func (s *Stack) followMirror(ctx context.Context) (err error) {
	p := &s.request.Publish
	if p.Attachment.Mirror || p.IsNFS() {
		return nil
	}
	if same := s.record.AttachmentID == p.AttachmentID; !s.replicated || !same {
		held, unknown := s.mirrors.Holds(ctx, s.Handle(), p.AttachmentID, s.request.ManyWriters)
		if unknown == nil && !held {
			return nil
		}
		// What is there already gets its mirror from the monitor.
		if st, err := s.Observe(); err != nil || !s.replicated && st.Exists() && !s.outdated(st) {
			return err
		}
		if unknown != nil {
			return layer.Errorf(layer.ErrAway, "it is not known whether volume %s has a mirror: %v", s.ID, unknown)
		}
	}
	p.Attachment = formatonce.AttachmentRef{Namespace: p.Attachment.Namespace, Name: s.Handle().Name, UID: p.AttachmentID, Mirror: true}
	return nil
}
