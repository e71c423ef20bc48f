package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// KeyExchange repairs an attachment after one of its nodes has lost its key; attachment.Keys is one.
type KeyExchange interface {
	// Exchange makes own the node's public key in the attachment, and returns the target's.
	Exchange(ctx context.Context, ref formatonce.AttachmentRef, own string) (target string, err error)
}

// Keys are what a node authenticates with.
type Keys struct {
	// Own is nil on a node that cannot authenticate.
	Own      *nodekey.Key
	Exchange KeyExchange
	Keyring  nodekey.Keyring
}

// hostNQN is the name by which a stage connected, or connects.
func (s *Server) hostNQN(r staging.Record) string {
	return cmp.Or(r.HostNQN, identity.HostNQN(s.nodeID))
}

// prepare returns what a stage connects to, and gives the kernel its key for TLS.
func (s *Server) prepare(r staging.Record) (t initiator.Target, err error) {
	host := s.hostNQN(r)
	t = initiator.Target{NQN: r.Identity.NQN, HostNQN: host, HostID: identity.HostIDOf(host), Portals: r.Portals, Params: r.Params, TLS: r.TLS}
	if r.TargetKey == "" {
		return t, nil
	}
	if s.keys.Own == nil {
		return t, fmt.Errorf("%w: the attachment has keys, and this node's kernel cannot authenticate; attach the volume again", initiator.ErrUnsupported)
	}
	if t.Secrets, err = s.keys.Own.AsHost(r.TargetKey, r.AttachmentID); err != nil || !r.TLS {
		return t, err
	}
	if err = s.syncPSKs(r, t.Secrets.PSK(host, t.NQN)); errors.Is(err, nodekey.ErrNoKeyring) {
		err = fmt.Errorf("%w: %w", initiator.ErrUnsupported, err)
	}
	return t, err
}

// syncPSKs touches the keys of this stage's host only: an agent on this node has those of others in the keyring.
func (s *Server) syncPSKs(r staging.Record, want ...nodekey.PSK) error {
	return nodekey.SyncPSKs(s.keys.Keyring, want, func(host, _ string) bool { return host == s.hostNQN(r) })
}

// connect connects a stage, and leaves in its record the target's key that worked. The publish context never
// changes, so after a rejection the attachment is asked. The agent learns a new key of this node from there,
// in time for kubelet's next attempt.
func (s *Server) connect(ctx context.Context, r *staging.Record, ref formatonce.AttachmentRef) error {
	if old, found, _ := s.records.Load(r.VolumeHandle); found && old.SameStage(*r) {
		r.TargetKey = cmp.Or(old.TargetKey, r.TargetKey)
	}
	try := func() error {
		t, err := s.prepare(*r)
		if err != nil {
			return err
		}
		return s.initiator.Connect(ctx, t)
	}
	rejected := try()
	if !errors.Is(rejected, initiator.ErrKey) || s.keys.Own == nil {
		return rejected
	}
	current, err := s.keys.Exchange.Exchange(ctx, ref, s.keys.Own.Public())
	if err != nil || current == "" || current == r.TargetKey {
		return errors.Join(rejected, err)
	}
	r.TargetKey = current
	begun := *r
	begun.State = staging.Staging
	if old, found, _ := s.records.Load(r.VolumeHandle); found {
		begun.State, begun.Supersedes = old.State, old.Supersedes
	}
	if err := s.records.Save(begun); err != nil {
		return err
	}
	return try()
}

// forgetPSK removes the volume's key for TLS, if it has one.
func (s *Server) forgetPSK(v volume) error {
	if r, found, _ := s.records.Load(v.id); found && r.TLS && s.keys.Keyring != nil {
		return s.syncPSKs(r)
	}
	return nil
}
