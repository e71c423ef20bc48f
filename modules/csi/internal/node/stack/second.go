package stack

import (
	"context"
	"crypto/rand"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/relay"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/relayed"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// secondNode changes the link of a replicated volume to and from the holder's relay. Its methods are called with the lock of the link.
type secondNode struct{ s *Stack }

func (s *Stack) isRelayed() bool { return s.record.Relay.ID != "" }

func (s *Stack) relayed() relayed.Layer {
	request := relayed.Request{
		Relay: s.record.Relay, Objects: s.Relays.Objects, Volume: s.Handle(), NodeID: s.NodeID, StageID: s.record.AttachmentID, Key: s.Keys.Own,
	}
	return relayed.Layer{Volume: s.Volume, Request: request, Links: s.links, Mirrors: s.mirrors, Params: s.record.Params}
}

// recall stands in for a staging record that is lost, so that the volume can be unstaged.
func (n secondNode) recall() {
	s := n.s
	if s.Relays == nil {
		return
	}
	o := s.Relays.Objects.Seconded()[s.Handle()]
	if o == nil || o.Status.RelayRequest == nil {
		return
	}
	id, request := o.Status.SecondNode.ID, o.Status.RelayRequest
	if blocks, _ := s.Initiator.Blocks(relay.Namespace(s.UID).NQN); len(blocks) > 0 {
		s.replicated, s.block = true, true
		s.record.AttachmentID, s.record.Relay = id, staging.Relay{ID: request.ID, LostCaches: request.LostCaches}
	}
}

// choose decides for a raw volume without a device whether it gets a mirror or uses the relay. A node may change its
// role while it is attached, so the publish context cannot say that.
func (n secondNode) choose(ctx context.Context) error {
	s := n.s
	if s.Relays == nil || !s.replicated || !s.block {
		return nil
	}
	st, err := s.Observe()
	if err != nil {
		return err
	}
	if hasDevice := st.Queue.Name != "" || !s.isRelayed() && len(st.Blocks) > 0; hasDevice {
		return nil
	}
	o, err := s.Relays.Objects.Get(ctx, s.Handle())
	if err != nil {
		return layer.Errorf(layer.ErrAway, "volume %s: %v", s.ID, err)
	}
	isSecond := s.relayed().Request.IsSecond(o)
	if !isSecond && !s.isRelayed() {
		return nil
	}
	if isSecond != s.isRelayed() {
		if err := s.cut(ctx); err != nil {
			return err
		}
	}
	record := s.record
	record.Relay = staging.Relay{}
	if isSecond {
		id := s.record.Relay.ID
		if s.staged() {
			id = "" // the node was rebooted, and the holder must drain what it has left in flight
		}
		record.Relay = relayFor(o, id)
	}
	return s.save(record)
}

// relayFor keeps the ID of an earlier attempt, if there was one.
func relayFor(o *v1alpha1.VolumeMirror, id string) staging.Relay {
	if id == "" {
		id = rand.Text()
	}
	return staging.Relay{ID: id, LostCaches: o.Status.LostCaches}
}

// repair is Stack.repair for a stack that uses the relay.
func (n secondNode) repair(ctx context.Context) (*layer.State, error) {
	s := n.s
	st, err := s.Observe()
	if err != nil {
		return nil, err
	}
	why, err := s.relayed().Repair(ctx, st)
	if why != "" && st.Exists() {
		return s.end(ctx, why)
	}
	if err != nil {
		s.Log.Error(err, "a volume of a second node is not repaired yet", "volume", s.ID)
	}
	if s.found && s.underMirror(s.record).Relay.ID == "" {
		s.Log.Info("took a volume over from its holder", "volume", s.ID)
		if err := s.save(s.record); err != nil {
			return nil, err
		}
	}
	return s.Observe()
}

// leaveOrigin is for a volume that has got its mirror while this node and the holder were using it. The I/O of this node stays
// on its own connection until it has one to the relay.
func (n secondNode) leaveOrigin(ctx context.Context, st *layer.State) error {
	s := n.s
	if s.Relays == nil || s.replicated || !s.block || !s.staged() || st.Away != nil || st.Failure != "" {
		return nil //nolint:nilerr // a connection that is away is repaired first
	}
	watched, request := s.Relays.Objects.Seconded()[s.Handle()], s.relayed().Request
	// Without a queue nothing can be moved, and without its guard a pod could crash the node once that has the mirror.
	if !request.IsSecond(watched) || st.Queue.Name == "" || s.lacksGuard(st) {
		return nil
	}
	// No record has the ID yet, so it is derived. The attachment's own would give the relay the host NQN of the direct
	// connection, and the holder may be the storage node of that, whose agent has set other keys for this host.
	request.Relay = relayFor(watched, identity.NamespaceUUID("relay/"+s.record.AttachmentID))
	o, err := request.Write(ctx, relayed.Asking)
	if err != nil || request.Unanswered(o) != nil {
		return err
	}
	next := s.relayed()
	next.Request = request
	if err := next.Connect(ctx, o); err != nil {
		return err
	}
	record := s.record
	record.Mirrored, record.Relay = true, request.Relay
	if err := s.save(record); err != nil {
		return err
	}
	_, err = n.repair(ctx)
	return err
}
