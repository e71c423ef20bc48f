package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// KeyExchange repairs an attachment after one of its nodes has lost its key; attachment.Keys is one.
type KeyExchange interface {
	// Exchange makes own the node's public key in the attachment, and returns the target's, and whether
	// the target has own.
	Exchange(ctx context.Context, ref formatonce.AttachmentRef, own string) (target string, known bool, err error)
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

// connect connects a stage, and leaves in its record the target's key that it used.
func (s *Server) connect(ctx context.Context, r *staging.Record, ref formatonce.AttachmentRef) error {
	if r.TargetKey != "" && s.keys.Own != nil {
		if err := s.agreeOnKeys(ctx, r, ref); err != nil {
			return err
		}
	}
	t, err := s.prepare(*r)
	if err != nil {
		return err
	}
	return s.initiator.Connect(ctx, t)
}

// exchangeTimeout is how long a stage waits for an API server that it can do without.
const exchangeTimeout = 10 * time.Second

// agreeOnKeys asks the attachment, since the publish context never changes. A wrong key must not be tried:
// nvmet may close the connection before its refusal is out, and the host's kernel then holds up every connect
// of the node for a minute, and answers EIO.
func (s *Server) agreeOnKeys(ctx context.Context, r *staging.Record, ref formatonce.AttachmentRef) error {
	ctx, cancel := context.WithTimeout(ctx, exchangeTimeout)
	defer cancel()
	target, known, err := s.keys.Exchange.Exchange(ctx, ref, s.keys.Own.Public())
	switch {
	case err != nil:
		s.log.Error(err, "connect with the keys that were last known", "volume", r.VolumeHandle)
		if old, found, _ := s.records.Load(r.VolumeHandle); found && old.SameStage(*r) {
			r.TargetKey = cmp.Or(old.TargetKey, r.TargetKey)
		}
	case target == "":
	case !known:
		return fmt.Errorf("%w: %w: this node has a new key, which the agent has not given to the target yet", initiator.ErrKey, initiator.ErrRefused)
	default:
		r.TargetKey = target
	}
	return nil
}

// forgetPSK removes the volume's key for TLS, if it has one.
func (s *Server) forgetPSK(v volume) error {
	if r, found, _ := s.records.Load(v.id); found && r.TLS && s.keys.Keyring != nil {
		return s.syncPSKs(r)
	}
	return nil
}
