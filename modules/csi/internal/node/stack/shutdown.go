package stack

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
)

// FailFast prepares for the end of this node: from now on no I/O waits longer than seconds for a target
// that is lost. What is live stays live, and nothing that a pod uses is unmounted.
func (h *Host) FailFast(ctx context.Context) {
	var replicated []*Stack
	var plain []string
	var datasets sync.WaitGroup
	defer datasets.Wait()
	records, _ := h.Records.List() // the last step reaches the volumes whose record cannot be read
	for _, r := range records {
		parsed, _ := handle.Parse(r.VolumeHandle)
		switch s, err := h.Open(layer.VolumeOf(parsed)); {
		case err != nil:
		case s.dataset:
			datasets.Go(func() { s.nfs().FailIfSilent(ctx) })
		case s.replicated:
			replicated = append(replicated, s)
		default:
			plain = append(plain, link.PrefixOf(s.UID))
		}
	}
	if len(replicated) > 0 {
		// Mirrors need the API server, which may be gone, and Talos kills the plugin after 10 s. So all else comes first.
		h.stopWaiting(ctx, plain...)
		h.prepareMirrors(ctx, replicated)
	}
	lastSteps, cancel := context.WithTimeout(ctx, h.Patience)
	defer cancel()
	connections := h.stopWaiting(lastSteps, link.Prefix, gate.Prefix)
	if err := h.mirrors.FailHeld(lastSteps); err != nil {
		h.Log.Error(err, "a replicated volume may hold up the shutdown")
	}
	h.Log.Info("connections give up soon", "connections", connections)
}

// stopWaiting ends the queueing of the devices whose names begin with a prefix, and keeps all connections from being
// made again. It returns how many there are.
func (h *Host) stopWaiting(ctx context.Context, prefixes ...string) int {
	ctx, cancel := context.WithTimeout(ctx, h.Patience)
	defer cancel()
	var err error
	for _, kind := range []string{link.Prefix, gate.Prefix} {
		devices, failed := h.Mapper.List(kind)
		err = errors.Join(err, failed)
		for _, d := range devices {
			if d.Queueing && slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(d.Name, prefix) }) {
				err = errors.Join(err, h.Mapper.SetQueueing(d.Name, false))
			}
		}
	}
	connections, failed := h.Initiator.FailFast(ctx, identity.IsHostNQN)
	if err = errors.Join(err, failed); err != nil {
		h.Log.Error(err, "some connections may hold up the shutdown")
	}
	return connections
}

func (h *Host) prepareMirrors(ctx context.Context, all []*Stack) {
	ctx, cancel := context.WithTimeout(ctx, h.Patience*3/2)
	defer cancel()
	h.closeUnused(ctx, all)
	if err := h.mirrors.Reduce(ctx); err != nil {
		h.Log.Error(err, "a replicated volume is not prepared for the shutdown")
	}
}

// closeUnused stops the replicated volumes in order whose pods have ended, as in kubelet's graceful shutdown. kubelet
// may not get to unstage them. Their records stay, so a publish stages them again if the shutdown is cancelled.
func (h *Host) closeUnused(ctx context.Context, all []*Stack) {
	ctx, cancel := context.WithTimeout(ctx, h.Patience/2)
	defer cancel()
	var closing sync.WaitGroup
	defer closing.Wait()
	for _, s := range all {
		closing.Go(func() {
			if s.staged() && !s.isRelayed() && s.unmountIfUnused(ctx) {
				s.mirrored().Close(ctx)
				holder{s}.leave(ctx)
			}
		})
	}
}

// unmountIfUnused reports whether nothing has the volume open afterwards. The host's mounts do not tell: systemd removes
// them while containers still write through their own copies.
func (s *Stack) unmountIfUnused(ctx context.Context) bool {
	st, err := s.Observe()
	if err != nil || s.checkUnused(st) != nil || s.probe(ctx, st) != nil || st.AtPath && s.Filesystems.Unmount(ctx, s.path) != nil {
		return false
	}
	// The relay has the device open too. It would end with this node anyway.
	if s.withLink(ctx, func() error { return holder{s}.stop(ctx) }) != nil {
		return false
	}
	open, err := s.Mapper.IsOpen(st.Device.Number)
	return err == nil && !open
}
